// ClusterRequests: applies committed requests about the cluster itself: alarms, the members'
// attributes, the cluster version and downgrades.
//
// Membership changes are a separate entry type: Applier::ApplyConfChange.
//
// Thread: the raft+apply loop.
#pragma once

#include "foundation/base/result.h"
#include "proto/membership.pb.h"
#include "proto/rpc.pb.h"
#include "server/apply/answer.h"
#include "server/apply/state.h"

namespace quorate::server::apply {

// Raises, clears or lists alarms.
Result<Reply> ChangeAlarm(const etcdserverpb::AlarmRequest& request, State& state);

// Members propose these themselves; no client reads the replies.
Result<Reply> SetClusterVersion(const membershippb::ClusterVersionSetRequest& request,
                                State& state);
Result<Reply> SetMemberAttributes(const membershippb::ClusterMemberAttrSetRequest& request,
                                  State& state);
Result<Reply> SetDowngrade(const membershippb::DowngradeInfoSetRequest& request, State& state);

}  // namespace quorate::server::apply
