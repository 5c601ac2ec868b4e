// When the server pings an idle client, and when it disconnects it.
#include "server/rpc/keepalive.h"

#include <gtest/gtest.h>

#include <chrono>

namespace quorate::server::rpc {
namespace {

using std::chrono::nanoseconds;
using std::chrono::seconds;
using Step = Keepalive::Step;

class KeepaliveTest : public testing::Test {
 protected:
  // At this second, what to do now, and after how many seconds to ask again.
  void ExpectNext(int now, Step step, int delay) {
    const auto next = keepalive_.Next(At(now));
    EXPECT_EQ(next.first, step) << "at " << now;
    EXPECT_EQ(next.second, seconds(delay)) << "at " << now;
  }
  static Keepalive::Time At(int now) { return Keepalive::Time() + seconds(now); }

  Keepalive keepalive_{seconds(60), seconds(20), At(0)};
};

TEST_F(KeepaliveTest, AClientThatDoesNotAnswerAPingIsDisconnected) {
  ExpectNext(60, Step::kPing, 20);
  ExpectNext(80, Step::kGiveUp, 0);
}

TEST_F(KeepaliveTest, AClientThatAnswersIsLeftAloneForAnotherInterval) {
  ExpectNext(60, Step::kPing, 20);
  keepalive_.Heard(At(61));
  keepalive_.PingAnswered();
  ExpectNext(80, Step::kWait, 41);
  ExpectNext(121, Step::kPing, 20);
}

TEST_F(KeepaliveTest, AnyClientTrafficCountsAsAPingResponse) {
  ExpectNext(60, Step::kPing, 20);
  keepalive_.Heard(At(79));
  ExpectNext(80, Step::kWait, 59);
}

TEST_F(KeepaliveTest, AnActiveClientIsNotPinged) {
  keepalive_.Heard(At(45));
  ExpectNext(60, Step::kWait, 45);
}

TEST_F(KeepaliveTest, ZeroTurnsItOff) {
  EXPECT_TRUE(keepalive_.enabled());
  EXPECT_FALSE(Keepalive(nanoseconds(0), seconds(20), At(0)).enabled());
  EXPECT_FALSE(Keepalive(seconds(60), nanoseconds(0), At(0)).enabled());
}

}  // namespace
}  // namespace quorate::server::rpc
