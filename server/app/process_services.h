// ProcessServices: gives the state machine access to the process's files, background threads and
// Raft log.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "foundation/io/disk.h"
#include "foundation/net/event_loop.h"
#include "server/apply/applier.h"
#include "server/node/driver.h"
#include "server/peer/transport.h"
#include "server/process/background.h"
#include "server/statemachine/machine.h"

namespace quorate::server::app {

class ProcessServices final : public statemachine::MachineServices, public apply::Waiters {
 public:
  // All borrowed.
  struct Parts {
    net::EventLoop* loop = nullptr;
    io::Disk* disk = nullptr;
    process::Background* background = nullptr;
    const peer::Transport* transport = nullptr;
    const membership::Cluster* cluster = nullptr;
    node::Driver* driver = nullptr;
    const auth::Tokens* tokens = nullptr;
  };

  // The machine is opened before its driver. So the parts are set later, before the first turn.
  void SetParts(const Parts& parts) { parts_ = parts; }

  std::shared_ptr<node::SnapshotSource> MakeSnapshot(statemachine::Outgoing state) override;
  void ReadSnapshot(const raft::SnapshotMetadata& snapshot, storage::Backend& backend,
                    std::function<void(Result<statemachine::Incoming>)> done) override;
  void ForgetSnapshot(const raft::SnapshotMetadata& snapshot,
                      std::shared_ptr<void> old_state) override;
  void RevokeLease(LeaseId lease) override;
  void CheckpointLeases(const std::vector<lease::LeaseCheckpoint>& checkpoints) override;
  void After(std::chrono::nanoseconds delay, std::function<void()> task) override;

  bool Waits(std::uint64_t request_id) const override { return parts_.driver->Waits(request_id); }

 private:
  Parts parts_;
  std::uint64_t snapshots_ = 0;  // made so far
};

}  // namespace quorate::server::app
