#include "backup/codec/rate_limiter.h"

#include <algorithm>
#include <utility>

#include "backup/contract/failure.h"
#include "foundation/base/quantity.h"

namespace quorate::backup::codec {
namespace {

using std::chrono::milliseconds;
using std::chrono::nanoseconds;

constexpr milliseconds kWaitMax(1000);

}  // namespace

RateLimiter::RateLimiter(std::uint64_t bytes_per_second, const io::Clock& clock, Wait wait)
    : bytes_per_second_(bytes_per_second),
      clock_(clock),
      wait_(std::move(wait)),
      free_at_(clock.Now()) {}

Status RateLimiter::Acquire(std::uint64_t bytes) {
  const Error interrupted{Code::kCancelled, "interrupted: the incomplete upload was discarded"};
  if (wait_(milliseconds(0))) return interrupted;
  if (bytes_per_second_ == 0) return {};
  free_at_ = std::max(free_at_, clock_.Now() - std::chrono::seconds(1)) +
             nanoseconds(static_cast<std::int64_t>(1e9 * static_cast<double>(bytes) /
                                                   static_cast<double>(bytes_per_second_)));
  for (auto now = clock_.Now(); now < free_at_; now = clock_.Now()) {
    const auto left = std::chrono::ceil<milliseconds>(free_at_ - now);
    if (wait_(std::min(left, kWaitMax))) return interrupted;
  }
  return {};
}

Result<std::uint64_t> ParseQuantity(const std::string& text) {
  const auto bytes = quorate::ParseQuantity(text);
  // Zero means no limit, so "10m" (a hundredth of a byte) must not be rounded down to it.
  if (!bytes || (*bytes > 0 && *bytes < 1)) {
    return failure::BadArguments("\"" + text + "\" is not a number of bytes such as 10Mi");
  }
  return static_cast<std::uint64_t>(*bytes);
}

}  // namespace quorate::backup::codec
