// Network: how messages reach the other members. app::NodeNetwork implements it over server/peer.
//
// Any message may be lost; the sender learns of a loss at most through Driver::ReportUnreachable.
// Messages that arrive go to Driver::Deliver.
//
// Thread: every function is called on the raft+apply loop and must not block.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/io/clock.h"
#include "server/node/state_machine.h"
#include "server/raft/types.h"

namespace quorate::server::node {

class Network {
 public:
  virtual ~Network() = default;

  // Takes the messages and keeps their order for each receiver. None of them is a kSnap.
  virtual void Send(std::vector<raft::Message>& messages) = 0;

  // Sends a kSnap and the state that belongs to it. Calls `done` once, on any thread, and says
  // whether the receiver took everything.
  virtual void SendSnapshot(raft::Message message, std::shared_ptr<SnapshotSource> source,
                            std::function<void(bool)> done) = 0;

  // The other members and their URLs, as of the last applied entry.
  virtual void UpdatePeers(const PeerUrls& peers) = 0;

  // Since when a member has been reachable without interruption; nullopt while it is unreachable.
  virtual std::optional<io::Clock::Instant> ConnectedSince(MemberId member) const = 0;
};

}  // namespace quorate::server::node
