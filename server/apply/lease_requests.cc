#include "server/apply/lease_requests.h"

#include <cstdint>

#include "foundation/base/etcd_errors.h"
#include "foundation/base/fields.h"
#include "server/apply/execution.h"
#include "server/apply/request.h"

namespace quorate::server::apply {

Result<Reply> GrantLease(const etcdserverpb::LeaseGrantRequest& request, State& state) {
  const bool fits = state.quota.Admits(kLeaseCost);
  const std::int64_t ttl =
      TRY(state.lessor.Grant(LeaseId{request.id()}, request.ttl(), state.batch));
  // Every member has granted the lease; the quota is this member's own setting.
  if (!fits) return errors::NoSpace();
  Reply reply{.revision = state.store.revision()};
  fields::AppendUnlessZero(reply.body, 2, request.id());
  fields::AppendUnlessZero(reply.body, 3, ttl);
  return reply;
}

Result<Reply> RevokeLease(const etcdserverpb::LeaseRevokeRequest& request, State& state) {
  const lease::KeyList keys = TRY(state.lessor.Revoke(LeaseId{request.id()}, state.batch));
  Execution execution(state.store, 0);
  execution.Begin(keys);
  return execution.End();
}

Result<Reply> CheckpointLeases(const etcdserverpb::LeaseCheckpointRequest& request, State& state) {
  for (const auto& checkpoint : request.checkpoints()) {
    state.lessor.Checkpoint(LeaseId{checkpoint.id()}, checkpoint.remaining_ttl(), state.batch);
  }
  return Reply{.revision = state.store.revision()};
}

std::string MakeCheckpointRequest(std::span<const lease::LeaseCheckpoint> checkpoints,
                                  std::uint64_t id) {
  etcdserverpb::LeaseCheckpointRequest request;
  for (const lease::LeaseCheckpoint& checkpoint : checkpoints) {
    etcdserverpb::LeaseCheckpoint& added = *request.add_checkpoints();
    added.set_id(checkpoint.id.value);
    added.set_remaining_ttl(checkpoint.remaining_ttl);
  }
  return MakeRequest(RequestField::kLeaseCheckpoint, request.SerializeAsString(), id);
}

}  // namespace quorate::server::apply
