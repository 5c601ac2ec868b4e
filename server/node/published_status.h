// PublishedStatus: the Raft status as other threads see it.
//
// The loop publishes a whole RaftStatus when a leader, a term or the members change, and at each
// tick. The commit index and the applied index change far more often, so the loop also notes them
// after each turn. A reader may ask for everything at once, or for single facts, which takes no
// lock.
//
// Thread: Publish and the Note functions from the loop; everything else from any.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "foundation/base/ids.h"
#include "foundation/base/mutex.h"
#include "foundation/io/clock.h"
#include "server/fitness/vitals.h"
#include "server/node/node.h"

namespace quorate::server::node {

class PublishedStatus {
 public:
  using Instant = io::Clock::Instant;

  void Publish(RaftStatus status);
  void NoteProgress(LogIndex committed, LogIndex applied);
  void NoteTurn(Instant began, std::optional<Instant> write_began,
                std::optional<Instant> read_began);

  // The last published RaftStatus, with the newest commit index and applied index.
  RaftStatus status() const;
  MemberId leader() const { return MemberId{leader_.load(std::memory_order_relaxed)}; }
  bool is_leaderless() const { return leaderless_.load(std::memory_order_relaxed); }
  Term term() const { return Term{term_.load(std::memory_order_relaxed)}; }
  bool is_learner() const { return learner_.load(std::memory_order_relaxed); }
  // How many committed entries are not applied yet.
  std::uint64_t unapplied() const;
  fitness::Vitals vitals(Instant now) const;

 private:
  std::atomic<std::uint64_t> leader_{0};
  std::atomic<bool> leaderless_{true};
  std::atomic<std::uint64_t> term_{0};
  std::atomic<bool> learner_{false};
  std::atomic<std::uint64_t> committed_{0};
  std::atomic<std::uint64_t> applied_{0};
  // The maximum stands for "none".
  std::atomic<Instant> turn_began_{Instant::max()};
  std::atomic<Instant> write_began_{Instant::max()};
  std::atomic<Instant> read_began_{Instant::max()};
  mutable Mutex mutex_;
  RaftStatus status_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::server::node
