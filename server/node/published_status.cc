#include "server/node/published_status.h"

#include <utility>

namespace quorate::server::node {

void PublishedStatus::Publish(RaftStatus status) {
  leader_.store(status.leader.value, std::memory_order_relaxed);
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

}  // namespace quorate::server::node
