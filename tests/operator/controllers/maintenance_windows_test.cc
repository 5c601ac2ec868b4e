#include "operator/controllers/cluster/maintenance_windows.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "foundation/base/bytes.h"
#include "foundation/io/disk.h"
#include "tests/operator/backup_plan/zones.h"

namespace quorate::op::controllers {
namespace {

using backup_plan::At;
using ::testing::HasSubstr;

plan::WindowFacts Look(std::vector<api::WindowSpec> windows, const std::string& now) {
  api::EtcdCluster cluster;
  cluster.spec.maintenance.windows = std::move(windows);
  return cluster::FindWindow(cluster, At(now));
}

const api::WindowSpec kNight{"0 2 * * *", "UTC", std::chrono::hours(3)};
const api::WindowSpec kSaturday{"0 10 * * 6", "UTC", std::chrono::hours(48)};
const api::WindowSpec kWrong{"0 25 * * *", "UTC", std::chrono::hours(4)};

TEST(MaintenanceWindowsTest, WithoutWindowsMaintenanceIsAlwaysAllowed) {
  EXPECT_EQ(Look({}, "2026-12-24T12:00:00Z"), plan::WindowFacts());
}

TEST(MaintenanceWindowsTest, AWindowIsOpenFromItsTimeUntilItsEnd) {
  EXPECT_TRUE(Look({kNight}, "2026-12-24T01:59:59Z").closed);
  EXPECT_FALSE(Look({kNight}, "2026-12-24T02:00:00Z").closed);
  EXPECT_FALSE(Look({kNight}, "2026-12-24T04:59:59Z").closed);
  EXPECT_TRUE(Look({kNight}, "2026-12-24T05:00:00Z").closed);
}

TEST(MaintenanceWindowsTest, TheNextOpeningIsTheEarliestOfAllWindows) {
  // A Friday.
  EXPECT_EQ(Look({kNight, kSaturday}, "2026-12-25T12:00:00Z").opens, At("2026-12-26T02:00:00Z"));
  EXPECT_EQ(Look({kSaturday}, "2026-12-25T12:00:00Z").opens, At("2026-12-26T10:00:00Z"));
  EXPECT_FALSE(Look({kNight, kSaturday}, "2026-12-27T09:00:00Z").closed);
}

TEST(MaintenanceWindowsTest, ATimeZoneMovesTheWindow) {
  api::WindowSpec window = kNight;
  window.time_zone = "Europe/Berlin";
  EXPECT_EQ(Look({window}, "2026-07-01T12:00:00Z").opens, At("2026-07-02T00:00:00Z"));
  window.time_zone = "Europe/Atlantis";
  EXPECT_THAT(Look({window}, "2026-07-01T12:00:00Z").problem,
              HasSubstr("'Europe/Atlantis' is not a time zone"));
}

TEST(MaintenanceWindowsTest, AnInvalidWindowNeverOpensAndTheOthersDo) {
  const plan::WindowFacts alone = Look({kWrong}, "2026-12-24T03:00:00Z");
  EXPECT_TRUE(alone.closed);
  EXPECT_EQ(alone.opens, std::nullopt);
  EXPECT_THAT(alone.problem, HasSubstr("window \"0 25 * * *\" of spec.maintenance.windows"));
  EXPECT_FALSE(Look({kWrong, kNight}, "2026-12-24T03:00:00Z").closed);
  EXPECT_EQ(Look({kWrong, kNight}, "2026-12-24T12:00:00Z").opens, At("2026-12-25T02:00:00Z"));
}

}  // namespace
}  // namespace quorate::op::controllers
