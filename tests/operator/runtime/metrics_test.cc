#include "operator/runtime/metrics.h"

#include <gtest/gtest.h>

namespace quorate::op::runtime {
namespace {

// An alert on a backup's age must not fire for a cluster that asks for none, or that is gone.
TEST(MetricsTest, BackupMetricsAreExportedOnlyWhileTheyApply) {
  Metrics metrics;
  const auto has = [&](const char* line) {
    return metrics.Render().find(line) != std::string::npos;
  };
  constexpr const char* kTime =
      "quorate_operator_backup_last_success_timestamp_seconds{name=\"a\",namespace=\"db\"} 1000";
  constexpr const char* kVerified = "quorate_operator_backup_last_verified_timestamp_seconds{";
  constexpr const char* kScheduled = "quorate_operator_backup_scheduled{";
  constexpr const char* kFailures = "quorate_operator_backup_failures{";
  metrics.ClusterBackups("db", "a", {});
  EXPECT_FALSE(has(kFailures));
  metrics.ClusterBackups("db", "a", {false, 1000, 40, std::nullopt, 2, std::nullopt});
  EXPECT_TRUE(has(kTime)) << metrics.Render();
  EXPECT_TRUE(has("quorate_operator_backup_last_success_size_bytes"));
  EXPECT_TRUE(has(kFailures));
  EXPECT_FALSE(has(kVerified)) << "none was ever verified";
  EXPECT_FALSE(has(kScheduled)) << "it was made by hand, and may grow old";
  metrics.ClusterBackups("db", "a", {true, 1000, 40, 2000, 0, 3000});
  EXPECT_TRUE(has(kVerified));
  EXPECT_TRUE(has(kScheduled));
  EXPECT_TRUE(has("quorate_operator_archive_latest_recoverable_timestamp_seconds{"));
  metrics.ForgetCluster("db", "a");
  EXPECT_FALSE(has(kTime));
  EXPECT_FALSE(has(kVerified));
}

}  // namespace
}  // namespace quorate::op::runtime
