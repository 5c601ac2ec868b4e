// NodeNetwork: connects the node and the peer transport, in both directions.
//
// It implements node::Network for outgoing messages. It forwards the transport's messages and
// events to the node, and checks an unknown sender against the member list.
//
// Ownership: owns the transport; borrows its parts and the driver.
// Thread: SetDriver and Stop on main; the rest as node::Network and peer::Events say.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "server/api/monitoring/counters.h"
#include "server/membership/cluster.h"
#include "server/node/driver.h"
#include "server/node/network.h"
#include "server/peer/transport.h"
#include "server/process/exit.h"

namespace quorate::server::app {

class NodeNetwork final : public node::Network, private peer::Events {
 public:
  struct Parts {
    net::EventLoop* loop;
    const io::Clock* clock;
    io::Disk* disk;
    peer::Background background;
    const membership::Cluster* cluster;
    api::Counters* counters;
    std::function<void(guard::ExitReason)> end;  // called when this process must exit
  };

  NodeNetwork(peer::Options options, const Parts& parts);

  // From now on the driver gets the messages; before, they are dropped.
  void SetDriver(node::Driver* driver) { driver_ = driver; }
  // While it is isolated, the node neither sends nor receives Raft messages. Any thread.
  void SetIsolated(bool isolated) { isolated_ = isolated; }
  // Ends the connections to all members. The driver gets nothing more.
  void Stop();

  peer::Transport& transport() { return transport_; }

  // node::Network
  void Send(std::vector<raft::Message>& messages) override {
    if (!isolated_) transport_.Send(messages);
  }
  void SendSnapshot(raft::Message message, std::shared_ptr<node::SnapshotSource> source,
                    std::function<void(bool)> done) override;
  void UpdatePeers(const node::PeerUrls& peers) override { transport_.UpdatePeers(peers); }
  std::optional<io::Clock::Instant> ConnectedSince(MemberId member) const override {
    return transport_.ConnectedSince(member);
  }

 private:
  // peer::Events
  void OnMessages(std::vector<raft::Message>& messages) override;
  ReceptionEnded OnReceivingSnapshot(MemberId from) override;
  Term CurrentTerm() const override;
  void OnUnreachable(MemberId member) override;
  void OnGone(MemberId member) override;
  void OnSelfRemoved() override;
  bool IsRemoved(MemberId member) const override;
  bool TellsRemoved() const override;
  bool TakesStranger(MemberId member) override;

  const membership::Cluster& cluster_;
  api::Counters& counters_;
  const MemberId self_;
  const std::function<void(guard::ExitReason)> end_;
  std::atomic<node::Driver*> driver_{nullptr};
  std::atomic<bool> isolated_{false};
  peer::Transport transport_;  // last: it reports to the members above until it is gone
};

}  // namespace quorate::server::app
