// Writes: tracks the writes submitted to the WAL, and which of them are durable.
//
// Writes of entries, votes and snapshot marks are numbered and complete in order. A commit index
// alone gets no write of its own, since losing it costs nothing: it waits here for the next write.
// Only a configuration change must wait until the commit index that covers it is durable.
//
// A disk can stall for seconds while the rest of the member works, so Writes also tracks how long
// no write has completed.
//
// Thread: the raft+apply loop.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

#include "foundation/base/ids.h"
#include "foundation/io/clock.h"
#include "server/raft/types.h"

namespace quorate::server::node {

class Writes {
 public:
  using Instant = io::Clock::Instant;

  // The newest hard state waits for the next write, which must include it.
  void KeepHardState(const raft::HardState& state) { hard_state_ = state; }
  std::optional<raft::HardState> TakeHardState() {
    return std::exchange(hard_state_, std::nullopt);
  }

  // The log writer has been given the write with this number.
  void NoteSubmitted(std::uint64_t number, Instant now) {
    if (!running()) stalled_since_ = now;
    submitted_ = number;
  }
  // This write and all before it are durable.
  void NoteWritten(std::uint64_t number, Instant now) {
    written_ = number;
    stalled_since_ = now;
  }
  bool IsWritten(std::uint64_t number) const { return number <= written_; }
  bool running() const { return written_ < submitted_; }  // whether a write has not ended yet
  std::optional<Instant> running_since() const {
    return running() ? std::optional(stalled_since_) : std::nullopt;
  }
  // Whether a write runs, and none has completed for this long.
  bool StalledFor(std::chrono::nanoseconds time, Instant now) const {
    return running() && now - stalled_since_ >= time;
  }

  // This commit index is durable.
  void NoteCommit(LogIndex commit) { durable_commit_ = std::max(durable_commit_, commit); }
  bool IsCommitDurable(LogIndex index) const { return index <= durable_commit_; }
  // A configuration change waits until a commit index of at least `index` is durable. True: nobody
  // has waited for it before, so the caller must have the commit index written now.
  bool AwaitCommit(LogIndex index) {
    if (index <= awaited_commit_) return false;
    awaited_commit_ = index;
    return true;
  }
  bool awaits_commit() const { return durable_commit_ < awaited_commit_; }

 private:
  std::optional<raft::HardState> hard_state_;
  std::uint64_t submitted_ = 0;  // the last number; 0: none
  std::uint64_t written_ = 0;    // the last number known to be durable
  Instant stalled_since_;        // when the last write ended, or the first one after it began
  LogIndex durable_commit_;      // the last one known to be durable
  LogIndex awaited_commit_;
};

}  // namespace quorate::server::node
