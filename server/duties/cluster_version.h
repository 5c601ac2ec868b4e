// ClusterVersion: the leader keeps the cluster version: the lowest minor version of all members.
//
// Every few seconds the leader asks each member's GET /version. A cluster without a version gets
// one at once, so that etcd's members can start, too. The version is raised when all members allow
// it, and lowered only for a downgrade, which the leader also ends (membership/downgrade.h).
//
// Thread: the loop it was made on.
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include "foundation/net/event_loop.h"
#include "server/api/context.h"
#include "server/peerclient/peer_client.h"

namespace quorate::server::duties {

class ClusterVersion {
 public:
  // downgrade_interval: how often the leader checks whether a downgrade is complete; 0: never.
  ClusterVersion(net::EventLoop& loop, peerclient::PeerClient& peers, const api::Context& context,
                 std::chrono::nanoseconds downgrade_interval);

  void Start();
  // REQUIRES: on the loop.
  void Stop();

 private:
  struct Poll;

  void Check();
  void CheckDowngrade();
  // Asks all other members for their versions, if this member leads. `done` is not called after
  // Stop.
  void AskOthers(std::function<void(const Poll&)> done);
  void SetVersion(const Poll& poll, const std::shared_ptr<int>& deciding);
  void EndDowngrade(const Poll& poll);

  net::Timer timer_;
  net::Timer downgrade_timer_;
  peerclient::PeerClient& peers_;
  const api::Context& context_;
  const std::chrono::nanoseconds downgrade_interval_;
  std::weak_ptr<int> deciding_;  // held by a running poll, and then by its proposal
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace quorate::server::duties
