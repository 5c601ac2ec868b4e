// How often a client may ping.
#include "server/rpc/ping_limit.h"

#include <gtest/gtest.h>

#include <chrono>

namespace quorate::server::rpc {
namespace {

using std::chrono::hours;
using std::chrono::seconds;

class PingLimitTest : public testing::Test {
 protected:
  const PingLimit::Time start_ = PingLimit::Time() + hours(1000);
  PingLimit limit_{seconds(5), start_};
};

TEST_F(PingLimitTest, TheThirdPingThatComesTooSoonIsTooMany) {
  EXPECT_TRUE(limit_.Allow(start_, true)) << "the first is never too soon";
  EXPECT_TRUE(limit_.Allow(start_ + seconds(4), true));
  EXPECT_TRUE(limit_.Allow(start_ + seconds(9), true)) << "in time, which forgives no strike";
  EXPECT_TRUE(limit_.Allow(start_ + seconds(10), true));
  EXPECT_FALSE(limit_.Allow(start_ + seconds(11), true));
}

TEST_F(PingLimitTest, WithoutCallsTheyMayComeEveryTwoHours) {
  for (int i = 0; i < 5; ++i) EXPECT_TRUE(limit_.Allow(start_ + i * hours(2), false));
  const auto last = start_ + hours(8);
  EXPECT_TRUE(limit_.Allow(last + hours(1), false));
  EXPECT_TRUE(limit_.Allow(last + hours(2), false));
  EXPECT_FALSE(limit_.Allow(last + hours(3), false));
}

TEST_F(PingLimitTest, WithoutAMinimumOnlyAFloodIsTooMany) {
  PingLimit limit(std::nullopt, start_);
  for (int i = 0; i < 5000; ++i) ASSERT_TRUE(limit.Allow(start_ + i * seconds(1), false));
  int allowed = 0;
  while (allowed < 5000 && limit.Allow(start_ + hours(2), false)) ++allowed;
  EXPECT_EQ(allowed, 1000);
}

TEST_F(PingLimitTest, AnswersClearTheStrikes) {
  for (int i = 0; i < 10; ++i) {
    EXPECT_TRUE(limit_.Allow(start_, true));
    EXPECT_TRUE(limit_.Allow(start_, true));
    limit_.DataSent();
  }
}

}  // namespace
}  // namespace quorate::server::rpc
