#include "server/node/published_status.h"

#include <algorithm>
#include <utility>

namespace quorate::server::node {

void PublishedStatus::Publish(RaftStatus status) {
  leader_.store(status.leader.value, std::memory_order_relaxed);
  leaderless_.store(status.is_leaderless, std::memory_order_relaxed);
  term_.store(status.term.value, std::memory_order_relaxed);
  learner_.store(status.is_learner, std::memory_order_relaxed);
  NoteProgress(status.committed, status.applied);
  MutexLock lock(mutex_);
  status_ = std::move(status);
}

void PublishedStatus::NoteProgress(LogIndex committed, LogIndex applied) {
  committed_.store(committed.value, std::memory_order_relaxed);
  applied_.store(applied.value, std::memory_order_relaxed);
}

RaftStatus PublishedStatus::status() const {
  MutexLock lock(mutex_);
  RaftStatus status = status_;
  status.committed = LogIndex{committed_.load(std::memory_order_relaxed)};
  status.applied = LogIndex{applied_.load(std::memory_order_relaxed)};
  return status;
}

// The two indexes are read one after the other, so the applied one may be ahead.
std::uint64_t PublishedStatus::unapplied() const {
  const std::uint64_t committed = committed_.load(std::memory_order_relaxed);
  const std::uint64_t applied = applied_.load(std::memory_order_relaxed);
  return committed > applied ? committed - applied : 0;
}

void PublishedStatus::NoteTurn(Instant began, std::optional<Instant> write_began,
                               std::optional<Instant> read_began) {
  turn_began_.store(began, std::memory_order_relaxed);
  write_began_.store(write_began.value_or(Instant::max()), std::memory_order_relaxed);
  read_began_.store(read_began.value_or(Instant::max()), std::memory_order_relaxed);
}

fitness::Vitals PublishedStatus::vitals(Instant now) const {
  const auto age = [now](Instant began) { return now - std::min(now, began); };
  const RaftStatus raft = status();
  return {.write_running = age(write_began_),
          .since_turn = age(turn_began_),
          .read_waiting = age(read_began_),
          .leader = raft.leader,
          .applied = raft.applied,
          .committed = raft.committed,
          .leader_committed = raft.leader_report.durable};
}

}  // namespace quorate::server::node
