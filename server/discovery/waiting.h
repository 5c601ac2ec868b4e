// Waiting: interruptible waits for the startup thread, so that a signal can still stop the process.
#pragma once

#include <chrono>
#include <functional>
#include <future>

#include "foundation/base/result.h"

namespace quorate::server::discovery {

// Waits for this time. Returns false immediately if the process must exit.
using Pause = std::function<bool(std::chrono::milliseconds)>;

inline Error Interrupted() {
  return {Code::kCancelled, "interrupted"};
}

// Waits for a result from another thread.
template <typename T>
Result<T> Await(std::future<Result<T>> answer, const Pause& pause) {
  constexpr auto kPollInterval = std::chrono::milliseconds(20);
  while (answer.wait_for(kPollInterval) != std::future_status::ready) {
    if (!pause(std::chrono::milliseconds(0))) return Interrupted();
  }
  return answer.get();
}

}  // namespace quorate::server::discovery
