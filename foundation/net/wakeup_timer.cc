#include "foundation/net/wakeup_timer.h"

#include <sys/timerfd.h>
#include <unistd.h>

#include <algorithm>

#include "foundation/base/check.h"

namespace quorate::net {

WakeupTimer::WakeupTimer()
    : descriptor_(timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC)) {
  CHECK(descriptor_ >= 0);
}

WakeupTimer::~WakeupTimer() {
  close(descriptor_);
}

void WakeupTimer::ExpireBy(TimePoint deadline) {
  if (deadline >= expiry_) return;
  // Zero would disarm the timer.
  const auto at =
      std::max(std::chrono::ceil<std::chrono::milliseconds>(deadline.time_since_epoch()),
               std::chrono::milliseconds(1));
  if (TimePoint(at) == expiry_) return;
  expiry_ = TimePoint(at);
  const auto seconds = std::chrono::floor<std::chrono::seconds>(at);
  const itimerspec setting{
      .it_value = {seconds.count(), std::chrono::nanoseconds(at - seconds).count()}};
  CHECK(timerfd_settime(descriptor_, TFD_TIMER_ABSTIME, &setting, nullptr) == 0);
}

}  // namespace quorate::net
