// BoundedQueue: a queue for many producers and one consumer, which takes everything at once.
//
// A full queue does not grow but refuses: the consumer is overloaded, and the producer tells its
// caller so. DrainInto takes all items under one lock, so the cost of passing work between threads
// is shared by all items that have gathered.
//
// Thread: any number of threads may push; one may drain.
#pragma once

#include <chrono>
#include <cstddef>
#include <utility>
#include <vector>

#include "foundation/base/mutex.h"

namespace quorate {

template <typename T>
class BoundedQueue {
 public:
  explicit BoundedQueue(std::size_t items_max) : items_max_(items_max) {}

  enum class Push {
    kFull,
    kClosed,
    kFirst,
    kQueued
  };  // kFirst: the queue was empty, wake the consumer

  Push TryPush(T item) {
    Push outcome = Push::kQueued;
    {
      MutexLock lock(mutex_);
      if (closed_) return Push::kClosed;
      if (items_.size() >= items_max_) return Push::kFull;
      if (items_.empty()) outcome = Push::kFirst;
      items_.push_back(std::move(item));
    }
    if (outcome == Push::kFirst) filled_.notify_one();
    return outcome;
  }

  // Replaces the content of `out` with all items, oldest first. Returns false when the queue is
  // closed and empty.
  bool DrainInto(std::vector<T>& out) {
    out.clear();
    MutexLock lock(mutex_);
    items_.swap(out);
    return !(closed_ && out.empty());
  }

  // Does the same as DrainInto, but first blocks until there is an item, the queue is closed, or
  // `patience` has passed.
  bool WaitAndDrainInto(std::vector<T>& out, std::chrono::nanoseconds patience) {
    out.clear();
    MutexLock lock(mutex_);
    filled_.wait_for(mutex_, patience,
                     [this]() QUORATE_REQUIRES(mutex_) { return closed_ || !items_.empty(); });
    items_.swap(out);
    return !(closed_ && out.empty());
  }

  // From now on TryPush refuses. Items in the queue can still be drained.
  void Close() {
    {
      MutexLock lock(mutex_);
      closed_ = true;
    }
    filled_.notify_all();
  }

  std::size_t size() const {
    MutexLock lock(mutex_);
    return items_.size();
  }

 private:
  const std::size_t items_max_;
  mutable Mutex mutex_;
  Condition filled_;
  std::vector<T> items_ QUORATE_GUARDED_BY(mutex_);
  bool closed_ QUORATE_GUARDED_BY(mutex_) = false;
};

}  // namespace quorate
