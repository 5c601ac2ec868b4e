// The problem of an archive that is added to a cluster that has run for long.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "operator/controllers/backup/archive_reports.h"
#include "operator/controllers/backup/archive_summary.h"

namespace quorate::op::controllers {
namespace {

class NewArchiveTest : public ::testing::Test {
 protected:
  NewArchiveTest() {
    cluster_.meta.created = now_ - std::chrono::hours(1);
    cluster_.spec.replicas = 3;
    cluster_.spec.archive = api::ArchiveSpec{{"s"}};
  }

  std::string Problem(const kube::Json* pod = nullptr) {
    const api::Time enabled = reports_.EnabledAt({"default", "a"}, now_);
    return backup::SummarizeArchive(cluster_, pod, {}, now_, enabled).problem;
  }

  api::Time now_{std::chrono::hours(490'000)};
  api::EtcdCluster cluster_;
  backup::ArchiveReports reports_;
};

TEST_F(NewArchiveTest, ItHasFiveMinutesFromTheTimeItWasEnabled) {
  const api::Time enabled = now_;
  EXPECT_EQ(Problem(), "");
  now_ += std::chrono::minutes(4);
  EXPECT_EQ(Problem(), "") << "a second reconcile before the pod exists";

  now_ += std::chrono::minutes(2);
  kube::Json pod;
  pod["metadata"]["creationTimestamp"] = api::FormatTime(now_);
  EXPECT_TRUE(Problem(&pod).contains("not been running since " + api::FormatTime(enabled)))
      << "a new pod does not extend the time";

  reports_.Forget({"default", "a"});
  EXPECT_EQ(Problem(), "") << "it was disabled and enabled again";
}

TEST_F(NewArchiveTest, AFailedPodIsAProblemAtOnce) {
  kube::Json pod;
  pod["status"]["phase"] = "Failed";
  EXPECT_NE(Problem(&pod), "");
}

TEST_F(NewArchiveTest, ARestartOfTheOperatorHidesNoProblem) {
  cluster_.status.backup.latest_recoverable_time = now_ - std::chrono::minutes(6);
  EXPECT_NE(Problem(), "");

  cluster_.status.backup.latest_recoverable_time.reset();
  api::Condition& healthy = cluster_.status.conditions.emplace_back();
  healthy.type = "BackupHealthy";
  healthy.status = api::ConditionStatus::kFalse;
  EXPECT_NE(Problem(), "");
}

}  // namespace
}  // namespace quorate::op::controllers
