// RateLimiter: limits a transfer to a number of bytes per second, and cancels it on a signal.
//
// Call Acquire before sending bytes. After a pause, the transfer may burst by at most one second's
// worth. The limit is an average, because a store may buffer some megabytes before it sends them.
//
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>

#include "foundation/base/result.h"
#include "foundation/io/clock.h"

namespace quorate::backup::codec {

class RateLimiter {
 public:
  // Waits up to this time; returning true cancels the transfer.
  using Wait = std::function<bool(std::chrono::milliseconds)>;

  // bytes_per_second 0: no limit. Borrows the clock.
  RateLimiter(std::uint64_t bytes_per_second, const io::Clock& clock, Wait wait);

  // Returns when this many bytes may be sent. Errors: kCancelled.
  Status Acquire(std::uint64_t bytes);

 private:
  std::uint64_t bytes_per_second_;
  const io::Clock& clock_;
  Wait wait_;
  io::Clock::Instant free_at_;  // when the bytes acquired so far are paid off
};

// "1048576", "10Mi" or "2.5M", as in Kubernetes. Errors: kInvalidArgument.
Result<std::uint64_t> ParseQuantity(const std::string& text);

}  // namespace quorate::backup::codec
