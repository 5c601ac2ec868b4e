// PodPacer: limits how fast a controller starts its short pods, for all clusters together, and
// pauses before it repeats the same work.
//
// Thread: any.
#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <string>

#include "foundation/base/mutex.h"
#include "foundation/io/clock.h"

namespace quorate::op::controllers::backup {

class PodPacer {
 public:
  static constexpr std::chrono::seconds kPoll{10};

  // Whether a pod for this work may start now. If so, counts the attempt.
  bool Admit(const std::string& work, io::Clock::Instant now) {
    const MutexLock lock(mutex_);
    while (!starts_.empty() && starts_.front() + kPoll <= now) starts_.pop_front();
    if (starts_.size() >= kPodsPerPoll) return false;
    std::erase_if(backoffs_, [&](const auto& one) { return one.second.until + kPauseMax < now; });
    Backoff& backoff = backoffs_[work];
    if (now < backoff.until) return false;
    backoff.pause = std::clamp(backoff.pause * 2, kPoll, kPauseMax);
    backoff.until = now + backoff.pause;
    starts_.push_back(now);
    return true;
  }

  // The next pod for this work need not pause.
  void Forget(const std::string& work) {
    const MutexLock lock(mutex_);
    backoffs_.erase(work);
  }

 private:
  static constexpr std::size_t kPodsPerPoll = 10;
  static constexpr std::chrono::seconds kPauseMax{1800};

  struct Backoff {
    io::Clock::Instant until;
    std::chrono::seconds pause{0};
  };

  Mutex mutex_;
  std::map<std::string, Backoff> backoffs_ QUORATE_GUARDED_BY(mutex_);
  std::deque<io::Clock::Instant> starts_ QUORATE_GUARDED_BY(mutex_);  // the recent ones
};

}  // namespace quorate::op::controllers::backup
