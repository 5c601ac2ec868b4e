// Snapshots: tracks the snapshots being sent to other members, and the one being received.
//
// A snapshot from the leader replaces the whole state. First its mark becomes durable in the log,
// then the state machine installs it in the background; meanwhile no entry is applied and no read
// is served. If a newer snapshot arrives before that has ended, it is installed next.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "foundation/base/ids.h"
#include "server/node/log_retention.h"
#include "server/node/writes.h"
#include "server/raft/types.h"

namespace quorate::server::node {

class Snapshots {
 public:
  explicit Snapshots(std::size_t sending_max) : sending_max_(sending_max) {}

  // To other members. REQUIRES for BeginSending: MaySend().
  bool MaySend() const { return sending_ < sending_max_; }
  void BeginSending() { ++sending_; }
  void EndSending() { --sending_; }
  // Keeps the log that spares a member a snapshot, or a second one.
  LogRetention& retention() { return retention_; }

  // To this member. The write with this number puts the snapshot's mark into the log.
  void Receive(raft::Snapshot snapshot, std::uint64_t write);
  // The snapshot that must be installed now; null: none is left, its mark is not durable yet, or
  // another installation runs.
  const raft::Snapshot* BeginInstalling(const Writes& writes);
  // The snapshot at this index is installed. Returns what it was; nothing: a newer one is next.
  std::optional<raft::SnapshotMetadata> EndInstalling(LogIndex index);
  bool receiving() const { return received_.has_value(); }  // from Receive until it is installed
  bool installing() const { return installing_; }

 private:
  const std::size_t sending_max_;
  std::size_t sending_ = 0;
  LogRetention retention_;
  std::optional<raft::Snapshot> received_;  // the newest one, until it is installed
  std::uint64_t write_ = 0;                 // of its mark
  bool installing_ = false;                 // this one or an older one
};

}  // namespace quorate::server::node
