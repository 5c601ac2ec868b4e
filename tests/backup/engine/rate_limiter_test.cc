#include "backup/codec/rate_limiter.h"

#include <gtest/gtest.h>

namespace quorate::backup {
namespace {

using std::chrono::milliseconds;

class ManualClock final : public io::Clock {
 public:
  Instant Now() const override { return now; }
  std::chrono::system_clock::time_point WallNow() const override { return {}; }

  Instant now{};
};

class RateLimiterTest : public testing::Test {
 protected:
  codec::RateLimiter Make(std::uint64_t limit) {
    return {limit, clock_, [this](milliseconds time) {
              clock_.now += time;
              return interrupted_;
            }};
  }
  milliseconds Passed() const {
    return std::chrono::floor<milliseconds>(clock_.now - io::Clock::Instant());
  }

  ManualClock clock_;
  bool interrupted_ = false;
};

TEST_F(RateLimiterTest, LimitsTheRate) {
  codec::RateLimiter limiter = Make(1000);
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(limiter.Acquire(500).ok());
  EXPECT_EQ(Passed(), milliseconds(5000));
}

TEST_F(RateLimiterTest, AllowsABurstOfOneSecondAfterAPause) {
  codec::RateLimiter limiter = Make(1000);
  clock_.now += std::chrono::hours(1);
  ASSERT_TRUE(limiter.Acquire(1000).ok());
  EXPECT_EQ(Passed(), milliseconds(3600'000));
  ASSERT_TRUE(limiter.Acquire(1000).ok());
  EXPECT_EQ(Passed(), milliseconds(3601'000));
}

TEST_F(RateLimiterTest, WithoutALimitItOnlyChecksForInterruption) {
  codec::RateLimiter limiter = Make(0);
  ASSERT_TRUE(limiter.Acquire(1'000'000'000'000).ok());
  EXPECT_EQ(Passed(), milliseconds(0));
  interrupted_ = true;
  EXPECT_EQ(limiter.Acquire(1).error().code, Code::kCancelled);
}

TEST(QuantityTest, IsReadAsInKubernetes) {
  EXPECT_EQ(codec::ParseQuantity("1048576").value(), 1048576U);
  EXPECT_EQ(codec::ParseQuantity("10Mi").value(), 10U << 20U);
  EXPECT_EQ(codec::ParseQuantity("2.5M").value(), 2'500'000U);
  for (const char* text : {"", "Mi", "10 Mi", "10MB", "-1", "1e99", "nan"}) {
    EXPECT_FALSE(codec::ParseQuantity(text).ok()) << text;
  }
}

}  // namespace
}  // namespace quorate::backup
