// Waiting: how the thread that starts a member waits, so that a signal can still end the process.
#pragma once

#include <chrono>
#include <functional>
#include <future>

#include "foundation/base/result.h"

namespace quorate::server::discovery {

// Waits for this time. Returns false, at once, when the process must end.
using Pause = std::function<bool(std::chrono::milliseconds)>;

inline Error Interrupted() {
  return {Code::kCancelled, "interrupted"};
}

// Waits for an answer that another thread gives.
template <typename T>
Result<T> Await(std::future<Result<T>> answer, const Pause& pause) {
  constexpr auto kBetweenLooks = std::chrono::milliseconds(20);
  while (answer.wait_for(kBetweenLooks) != std::future_status::ready) {
    if (!pause(std::chrono::milliseconds(0))) return Interrupted();
  }
  return answer.get();
}

}  // namespace quorate::server::discovery
