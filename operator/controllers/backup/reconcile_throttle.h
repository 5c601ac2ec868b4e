// ReconcileThrottle: delays an object's next reconcile by twenty times the duration of its last
// one.
//
//   if (const auto delay = throttle_.RemainingDelay(ref)) return Requeue{*delay};
//   const ReconcileThrottle::Timer timer(throttle_, ref);  // measures until the reconcile ends
//
// A schedule for 1,000 clusters depends on each of their backups, and every change of one triggers
// a reconcile. With the delay, those reconciles together use at most 5% of a CPU. Short reconciles
// are not delayed.
//
// Ownership: borrows the clock.
// Thread: any.
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>

#include "foundation/base/mutex.h"
#include "foundation/io/clock.h"
#include "operator/kube/resource.h"

namespace quorate::op::controllers::backup {

class ReconcileThrottle {
 public:
  explicit ReconcileThrottle(const io::Clock& clock) : clock_(clock) {}

  // How long the object still has to wait; nullopt if it may be reconciled now.
  std::optional<std::chrono::milliseconds> RemainingDelay(const kube::ObjectRef& ref) {
    const MutexLock lock(mutex_);
    const auto found = due_.find(ref);
    if (found == due_.end()) return std::nullopt;
    const auto now = clock_.Now();
    if (now < found->second) {
      return std::chrono::ceil<std::chrono::milliseconds>(found->second - now);
    }
    due_.erase(found);
    return std::nullopt;
  }

  class Timer {
   public:
    Timer(ReconcileThrottle& throttle, kube::ObjectRef ref)
        : throttle_(throttle), ref_(std::move(ref)), begin_(throttle.clock_.Now()) {}
    ~Timer() { throttle_.Record(ref_, throttle_.clock_.Now() - begin_); }
    Timer(const Timer&) = delete;
    Timer& operator=(const Timer&) = delete;

   private:
    ReconcileThrottle& throttle_;
    const kube::ObjectRef ref_;
    const io::Clock::Instant begin_;
  };

 private:
  static constexpr std::chrono::milliseconds kShortReconcile{50};
  static constexpr std::chrono::minutes kDelayMax{1};
  static constexpr int kDelayFactor = 20;

  void Record(const kube::ObjectRef& ref, std::chrono::nanoseconds took) {
    if (took < kShortReconcile) return;
    const MutexLock lock(mutex_);
    due_[ref] = clock_.Now() + std::min<std::chrono::nanoseconds>(took * kDelayFactor, kDelayMax);
  }

  const io::Clock& clock_;
  Mutex mutex_;
  std::map<kube::ObjectRef, io::Clock::Instant> due_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::op::controllers::backup
