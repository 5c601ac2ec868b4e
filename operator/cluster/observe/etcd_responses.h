// ServerFactsOf, ListedMemberOf: convert etcd responses to the planner's types, without
// interpreting them.
//
// Thread: pure functions.
#pragma once

#include "foundation/etcdclient/client.h"
#include "operator/cluster/plan/observed.h"

namespace quorate::op::observe {

// All facts except those that only Quorate's server reports: version, log position and free space.
plan::ServerFacts ServerFactsOf(const etcdserverpb::StatusResponse& status);
plan::ListedMember ListedMemberOf(const etcdserverpb::Member& member);

}  // namespace quorate::op::observe
