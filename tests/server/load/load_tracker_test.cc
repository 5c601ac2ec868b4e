#include "server/load/load_tracker.h"

#include <gtest/gtest.h>

namespace quorate::server::load {
namespace {

using std::chrono::seconds;

constexpr LoadTracker::Instant kStart{std::chrono::hours(1)};

void Write(LoadTracker& tracker, LoadTracker::Instant now, const std::string& key) {
  const KeyAccess access{key, "", {.writes = 1, .written_bytes = 10}};
  tracker.Record(now, {"ann", "10.0.0.1:4000"}, access.activity, {&access, 1});
}

TEST(HeavyHittersTest, FindsABusyNameAmongManyOthersInFixedSpace) {
  HeavyHitters hitters(16);
  for (int i = 0; i < 100'000; ++i) {
    hitters.Add("key" + std::to_string(i), {.writes = 1});
    if (i % 50 == 0) hitters.Add("busy", {.writes = 1});
    if (i % 10'000 == 0) hitters.Add("large", {.reads = 1, .read_bytes = 10'000'000});
  }
  std::map<std::string, Activity> sums;
  hitters.AddTo(sums);
  EXPECT_EQ(sums.size(), 128U);
  EXPECT_LE(sums["busy"].writes, 2000U);
  EXPECT_GE(sums["busy"].writes, 1900U);
  EXPECT_EQ(sums["large"].reads, 10U);
}

TEST(LoadTrackerTest, ReportsTheCurrentPeriodAndTheOneBefore) {
  LoadTracker tracker(kStart);
  Write(tracker, kStart + seconds(1), "/a/b/1");
  Write(tracker, kStart + seconds(11), "/a/b/1");
  const quoratepb::LoadResponse report = tracker.Report(kStart + seconds(15), 10);
  EXPECT_EQ(report.window_seconds(), 15);
  EXPECT_EQ(report.keys(0).writes(), 2U);
  EXPECT_EQ(report.prefixes(0).name() + " " + report.prefixes(1).name(), "/a/ /a/b/");
  EXPECT_EQ(report.users(0).name() + " " + report.clients(0).name(), "ann 10.0.0.1");
  EXPECT_EQ(tracker.Report(kStart + seconds(21), 10).total().writes(), 1U);
  const quoratepb::LoadResponse later = tracker.Report(kStart + seconds(303), 10);
  EXPECT_EQ(later.keys_size(), 0);
  EXPECT_EQ(later.window_seconds(), 13);
}

TEST(LoadTrackerTest, KeepsTheSlowestRequestsForAWhile) {
  LoadTracker tracker(kStart);
  for (int i = 1; i <= 100; ++i) {
    quoratepb::SlowRequest request;
    request.set_seconds(i * 37 % 101);
    tracker.RecordSlow(kStart, request);
  }
  EXPECT_FALSE(tracker.IsAmongSlowest(seconds(80)));
  EXPECT_TRUE(tracker.IsAmongSlowest(seconds(82)));
  const quoratepb::LoadResponse report = tracker.Report(kStart + seconds(400), 1000);
  EXPECT_EQ(report.slow_requests_size(), 20);
  EXPECT_EQ(report.slow_requests(0).seconds(), 100);
  EXPECT_EQ(report.slow_requests(0).seconds_ago(), 400);
  EXPECT_TRUE(tracker.IsAmongSlowest(seconds(1)));
  EXPECT_EQ(tracker.Report(kStart + seconds(600), 1000).slow_requests_size(), 0);
}

}  // namespace
}  // namespace quorate::server::load
