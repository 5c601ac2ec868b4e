// ClientSnapshots: the queue of the clients that want the store as a file.
//
// Two clients are served at a time, on threads of their own, so that a slow one does not delay the
// member's own work. The view of the store is taken when a client's turn comes, not when it asks.
// Views keep a received snapshot from replacing the store. So while such a snapshot waits, the
// clients that are being served get an error and must ask again, and no other client is served.
//
// Ownership: owns its threads; must outlive what it posted.
// Thread: Stream on the raft+apply loop; Stop from another.
#pragma once

#include <atomic>
#include <cstddef>
#include <deque>
#include <functional>
#include <memory>

#include "server/api/context.h"
#include "server/process/background.h"
#include "server/storage/backend.h"

namespace quorate::server::app {

class ClientSnapshots {
 public:
  struct Parts {
    std::function<std::shared_ptr<storage::Reader>()> new_view;  // on the loop
    const std::atomic<bool>* installing = nullptr;               // see Machine
    std::function<void(std::function<void()>)> post;             // to the loop
  };
  explicit ClientSnapshots(Parts parts) : parts_(std::move(parts)) {}

  void Stream(std::shared_ptr<api::SnapshotSink> receiver);
  // Waits for the clients that are being served, so end their streams first. REQUIRES: the node's
  // loop has stopped.
  void Stop();

 private:
  static constexpr std::size_t kServedMax = 2;
  static constexpr std::size_t kWaitingMax = 1024;

  void BeginNext();
  Status Serve(std::shared_ptr<storage::Reader> view, api::SnapshotSink& receiver) const;

  const Parts parts_;
  std::deque<std::shared_ptr<api::SnapshotSink>> waiting_;
  std::size_t served_ = 0;
  process::Background threads_{"snapshots", kServedMax,
                               process::Background::Pace::kGivesWay};  // last: ends first
};

}  // namespace quorate::server::app
