// WakeupTimer: a timerfd that wakes an event loop for its earliest timer.
//
// A timeout of epoll_wait would make the kernel start and cancel a timer in every turn. This one
// stays set across turns, so it may also expire for a deadline that was cancelled meanwhile. The
// descriptor need not be read, because edge-triggered epoll reports each expiry.
//
// Ownership: owns the descriptor.
// Thread: one at a time.
// Source: timerfd_create(2).
#pragma once

#include <chrono>

namespace quorate::net {

class WakeupTimer {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  WakeupTimer();
  ~WakeupTimer();
  WakeupTimer(const WakeupTimer&) = delete;
  WakeupTimer& operator=(const WakeupTimer&) = delete;

  int descriptor() const { return descriptor_; }
  // Makes it expire at the deadline, rounded up to a millisecond, unless it is set to expire
  // earlier. An expiry counts as still to come until NoteTime has been given a later time.
  void ExpireBy(TimePoint deadline);
  void NoteTime(TimePoint now) {
    if (expiry_ <= now) expiry_ = TimePoint::max();
  }

 private:
  const int descriptor_;
  TimePoint expiry_ = TimePoint::max();  // max: it is not set
};

}  // namespace quorate::net
