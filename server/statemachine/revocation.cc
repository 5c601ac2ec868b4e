#include "server/statemachine/revocation.h"

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "proto/rpc.pb.h"
#include "server/apply/alarms.h"
#include "server/apply/lease_requests.h"
#include "server/apply/request.h"

namespace quorate::server::statemachine {

void RevokeWhileLeading(node::Node& node, const auth::Tokens& tokens, LeaseId lease) {
  const auto revoke = [&node, &tokens, lease, term = node.term()](const Status& confirmed) {
    if (!confirmed.ok() || node.term() != term || node.status().role != raft::Role::kLeader) return;
    etcdserverpb::LeaseRevokeRequest request;
    request.set_id(lease.value);
    const std::uint64_t id = node.NextRequestId();
    node.ProposeLeading(id,
                        apply::MakeRequest(apply::RequestField::kLeaseRevoke,
                                           request.SerializeAsString(), id, tokens.Root()),
                        [lease](const Result<std::string>& done) {
                          if (!done.ok() && done.error().code != Code::kNotFound &&
                              done.error() != apply::ClosedToWrites()) {
                            log::Warn("failed to revoke lease",
                                      {{"lease-id", ToHex(static_cast<std::uint64_t>(lease.value))},
                                       {"error", done.error().message}});
                          }
                        });
  };
  node.Read(node::Consistency::kLinearizable, revoke);
}

void CheckpointWhileLeading(node::Node& node, std::span<const lease::LeaseCheckpoint> checkpoints) {
  const std::uint64_t id = node.NextRequestId();
  node.ProposeLeading(id, apply::MakeCheckpointRequest(checkpoints, id),
                      [](const Result<std::string>&) {});
}

}  // namespace quorate::server::statemachine
