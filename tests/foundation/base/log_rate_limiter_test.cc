#include "foundation/base/log_rate_limiter.h"

#include <gtest/gtest.h>

namespace quorate::log {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

TEST(LogRateLimiterTest, WritesTenLinesAMinuteAndCountsTheSuppressedOnes) {
  LogRateLimiter limit;
  const LogRateLimiter::Instant start{minutes(5)};
  int written = 0;
  for (int i = 0; i < 1000; ++i) {
    if (limit.Take(start + std::chrono::milliseconds(i)).has_value()) ++written;
  }
  EXPECT_EQ(written, 10);
  EXPECT_EQ(limit.Take(start + seconds(59)), std::nullopt);
  EXPECT_EQ(limit.Take(start + minutes(1)), 991U);
  EXPECT_EQ(limit.Take(start + minutes(1)), 0U) << "they are counted once";
}

}  // namespace
}  // namespace quorate::log
