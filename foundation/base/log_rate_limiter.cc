#include "foundation/base/log_rate_limiter.h"

#include <utility>

namespace quorate::log {
namespace {

constexpr int kLinesAMinute = 10;
constexpr std::size_t kFieldBytesMax = 512;

}  // namespace

std::optional<std::uint64_t> LogRateLimiter::Take(Instant now) {
  MutexLock lock(mutex_);
  if (now - minute_began_ >= std::chrono::minutes(1)) {
    minute_began_ = now;
    written_ = 0;
  }
  if (written_ == kLinesAMinute) {
    ++left_out_;
    return std::nullopt;
  }
  ++written_;
  return std::exchange(left_out_, 0);
}

void LogRateLimiter::Write(Instant now, Level level, std::string_view message,
                           std::vector<Field> fields) {
  const std::optional<std::uint64_t> left_out = Take(now);
  if (!left_out) return;
  for (Field& field : fields) {
    if (field.value.size() <= kFieldBytesMax) continue;
    std::size_t end = kFieldBytesMax;  // not inside a UTF-8 character
    while (end > 0 && (static_cast<unsigned char>(field.value[end]) & 0xc0U) == 0x80U) --end;
    field.value.replace(end, std::string::npos, "...");
  }
  if (*left_out > 0) fields.emplace_back("left-out", *left_out);
  log::Write(level, message, fields);
}

}  // namespace quorate::log
