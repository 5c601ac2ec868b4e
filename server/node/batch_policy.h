// BatchPolicy: decides when a leader holds back proposals to batch them, and when a new commit
// index is piggybacked on the next append.
//
// Both save work under load: many proposals share one write, and a commit index that travels with
// the next append needs no separate message. In each turn the driver notes how far the log and the
// commit index have come, and then asks. A leader commits its log in batches: when one batch is
// committed, all entries after it are the next batch.
//
// Thread: the raft+apply loop.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>

#include "foundation/base/ids.h"
#include "foundation/io/clock.h"

namespace quorate::server::node {

class BatchPolicy {
 public:
  using Instant = io::Clock::Instant;

  // A write begins while no other one runs.
  void NoteWriting(Instant now) { write_at_ = now; }
  // No write runs any more; `at` is when the last one ended.
  void NoteWritten(Instant at) { write_took_ = at - write_at_; }

  // Whether a leader holds back its next proposals. `writes`: a write runs, on a disk that is not
  // stalled. `bytes`: the size of the proposals that wait already.
  bool Gathering(Instant now, LogIndex committed, bool writes, std::size_t bytes) const;

  // Once a turn, after the new proposals went into the log, which ends at `last`.
  void NoteBatch(Instant now, bool leads, LogIndex committed, LogIndex last);

  // The voters have changed, so earlier commits say nothing about their distance.
  void ForgetDistance() { fastest_commit_ = fastest_write_ = std::chrono::nanoseconds::max(); }

  // Whether the commit index waits for the next append. Once a turn, after NoteBatch. `awaited`: a
  // follower has just forwarded a proposal or a read.
  bool DelaysCommitNotice(Instant now, bool leads, bool awaited);
  // When a commit index that waits is sent on its own; nothing: none waits.
  std::optional<Instant> commit_notice_due() const;

 private:
  // After this many close batches in a row the next one is expected; wrong guesses raise the
  // number.
  static constexpr std::uint32_t kCloseBatchesMin = 2;
  static constexpr std::uint32_t kCloseBatchesMax = 4096;

  // While this member leads: the batch that is being committed, how long the last commit took, and
  // how long the last write took that ran alone.
  LogIndex batch_end_;  // its last entry; 0: no batch
  Instant batch_at_;
  LogIndex last_;          // of the log, in the previous turn
  bool is_timed_ = false;  // the batch was sent at batch_at_, and not while the previous one ran
  Instant write_at_;
  std::chrono::nanoseconds commit_took_{0};
  std::chrono::nanoseconds write_took_{0};
  std::chrono::nanoseconds fastest_commit_ = std::chrono::nanoseconds::max();
  std::chrono::nanoseconds fastest_write_ = std::chrono::nanoseconds::max();
  // While this member leads: how many batches in a row followed closely on the one before, and how
  // many must do so before the commit index waits for the next append.
  Instant settled_at_;  // when everything was committed
  std::uint32_t close_batches_ = 0;
  std::uint32_t close_batches_needed_ = kCloseBatchesMin;
  bool delays_commit_notice_ = false;
};

}  // namespace quorate::server::node
