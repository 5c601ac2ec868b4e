// ReconcileThrottle: gives passes over very many objects a rest that is twenty times as long as
// they took.
//
//   if (const auto rest = throttle_.RemainingDelay(ref)) return Requeue{*rest};
//   const ReconcileThrottle::Timer lap(throttle_, ref);  // measures until the end of the pass
//
// A schedule for 1,000 clusters concerns each of their backups, and every change of one calls for a
// pass. With the rest, these passes together take at most a twentieth of a processor. Short passes
// need none.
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

  // How long the object still has to rest; nullopt: it may be looked at.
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
    Timer(ReconcileThrottle& pace, kube::ObjectRef ref)
        : throttle_(pace), ref_(std::move(ref)), begin_(pace.clock_.Now()) {}
    ~Timer() { throttle_.Note(ref_, throttle_.clock_.Now() - begin_); }
    Timer(const Timer&) = delete;
    Timer& operator=(const Timer&) = delete;

   private:
    ReconcileThrottle& throttle_;
    const kube::ObjectRef ref_;
    const io::Clock::Instant begin_;
  };

 private:
  static constexpr std::chrono::milliseconds kShortPass{50};
  static constexpr std::chrono::minutes kDelayMax{1};
  static constexpr int kDelayFactor = 20;

  void Note(const kube::ObjectRef& ref, std::chrono::nanoseconds took) {
    if (took < kShortPass) return;
    const MutexLock lock(mutex_);
    due_[ref] = clock_.Now() + std::min<std::chrono::nanoseconds>(took * kDelayFactor, kDelayMax);
  }

  const io::Clock& clock_;
  Mutex mutex_;
  std::map<kube::ObjectRef, io::Clock::Instant> due_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::op::controllers::backup
