// How one call is counted.
#include "server/rpc/call_count.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace quorate::server::rpc {
namespace {

std::uint64_t Timed(const MethodCounters& counters) {
  std::uint64_t timed = 0;
  for (const auto& count : counters.durations) timed += count;
  return timed;
}

TEST(CallCountTest, OnlyTheFirstEndCounts) {
  MethodCounters counters;
  CallCount call;
  call.End(1);  // before the call was handed over
  call.Start(counters, true);
  call.End(0);
  call.End(1);
  EXPECT_EQ(counters.started, 1U);
  EXPECT_EQ(counters.handled[0], 1U);
  EXPECT_EQ(counters.handled[1], 0U);
  EXPECT_EQ(Timed(counters), 1U);
}

TEST(CallCountTest, ACallThatIsNotTimedHasNoDuration) {
  MethodCounters counters;
  CallCount call;
  call.Start(counters, false);
  call.End(0);
  EXPECT_EQ(counters.handled[0], 1U);
  EXPECT_EQ(Timed(counters), 0U);
}

}  // namespace
}  // namespace quorate::server::rpc
