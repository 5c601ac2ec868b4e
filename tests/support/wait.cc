#include "tests/support/wait.h"

#include <algorithm>
#include <thread>

namespace quorate::test {

bool WaitFor(const std::function<bool()>& condition, std::chrono::milliseconds patience) {
  using Clock = std::chrono::steady_clock;
  const auto begin = Clock::now();
  while (!condition()) {
    const auto waited = Clock::now() - begin;
    if (waited > patience) return false;
    // Polling must not take the CPU from what it waits for.
    std::this_thread::sleep_for(std::clamp<Clock::duration>(
        waited / 16, std::chrono::milliseconds(2), std::chrono::milliseconds(100)));
  }
  return true;
}

}  // namespace quorate::test
