// LogRateLimiter: keeps a message that clients can trigger from flooding the log.
//
//   limit.Write(now, log::Level::kWarn, "invalid user", {{"user", name}});
//
// At most ten lines a minute are written, and at most 512 bytes of each string field.
//
// Thread: any.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "foundation/base/log.h"
#include "foundation/base/mutex.h"

namespace quorate::log {

class LogRateLimiter {
 public:
  using Instant = std::chrono::steady_clock::time_point;

  // Returns how many lines were suppressed since the last one written, or nullopt if this one must
  // be suppressed too.
  std::optional<std::uint64_t> Take(Instant now);
  // Writes the line if Take allows it. The field "left-out" counts the lines that were not written.
  void Write(Instant now, Level level, std::string_view message, std::vector<Field> fields);

 private:
  Mutex mutex_;
  Instant minute_began_ QUORATE_GUARDED_BY(mutex_);
  int written_ QUORATE_GUARDED_BY(mutex_) = 0;  // in this minute
  std::uint64_t left_out_ QUORATE_GUARDED_BY(mutex_) = 0;
};

}  // namespace quorate::log
