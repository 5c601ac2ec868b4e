// ServerFactsOf, ListedMemberOf: turn answers of etcd into the planner's types, without
// conclusions.
//
// Thread: pure functions.
#pragma once

#include "foundation/etcdclient/client.h"
#include "operator/cluster/plan/observed.h"

namespace quorate::op::observe {

// All facts except those that only Quorate's own servers tell: version, log and free space.
plan::ServerFacts ServerFactsOf(const etcdserverpb::StatusResponse& status);
plan::ListedMember ListedMemberOf(const etcdserverpb::Member& member);

}  // namespace quorate::op::observe
