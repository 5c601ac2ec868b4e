#include "tests/bench/event_check.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate::bench {
namespace {

// Revisions 5, 7 and 9 were acknowledged, in another order.
std::string Verdict(const std::vector<std::int64_t>& received, std::uint64_t uncertain = 0) {
  const Status status = CheckEvents({7, 5, 9}, uncertain, received);
  return status.ok() ? "ok" : status.error().message;
}

TEST(EventCheckTest, AcceptsEveryWriteOnceAndInOrder) {
  EXPECT_EQ(Verdict({5, 7, 9}), "ok");
  EXPECT_TRUE(CheckEvents({}, 0, {}).ok());
}

TEST(EventCheckTest, FindsAMissedEventAtAnyPosition) {
  EXPECT_EQ(Verdict({7, 9}), "missed the event of revision 5");
  EXPECT_EQ(Verdict({5, 9}), "missed the event of revision 7");
  EXPECT_EQ(Verdict({5, 7}), "missed the event of revision 9");
}

TEST(EventCheckTest, FindsRepeatedAndReorderedEvents) {
  EXPECT_EQ(Verdict({5, 7, 7, 9}), "received revision 7 after revision 7");
  EXPECT_EQ(Verdict({5, 9, 7}), "received revision 7 after revision 9");
}

TEST(EventCheckTest, AFailedWriteExplainsOneExtraEventButNoMissedOne) {
  EXPECT_EQ(Verdict({5, 6, 7, 9}), "received revision 6, which no write explains");
  EXPECT_EQ(Verdict({5, 6, 7, 9}, 1), "ok");
  EXPECT_EQ(Verdict({5, 7, 9}, 1), "ok");
  EXPECT_EQ(Verdict({5, 6, 9}, 1), "missed the event of revision 7");
}

}  // namespace
}  // namespace quorate::bench
