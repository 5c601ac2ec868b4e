// LeaseRequests: applies committed requests that grant, revoke and checkpoint leases.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/answer.h"
#include "server/apply/state.h"

namespace quorate::server::apply {

Result<Reply> GrantLease(const etcdserverpb::LeaseGrantRequest& request, State& state);
// Also deletes the lease's keys, all in one revision.
Result<Reply> RevokeLease(const etcdserverpb::LeaseRevokeRequest& request, State& state);
// Records the remaining TTL of leases, so that a new leader does not reset them.
Result<Reply> CheckpointLeases(const etcdserverpb::LeaseCheckpointRequest& request, State& state);

// The bytes of an entry with these checkpoints.
std::string MakeCheckpointRequest(std::span<const lease::LeaseCheckpoint> checkpoints,
                                  std::uint64_t id);

}  // namespace quorate::server::apply
