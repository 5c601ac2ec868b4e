// The problem of an archive while its pod or the operator is new.
#include <gtest/gtest.h>

#include <chrono>
#include <string>

#include "operator/controllers/backup/archive_pod.h"
#include "operator/controllers/backup/archive_reports.h"
#include "operator/controllers/backup/archive_summary.h"

namespace quorate::op::controllers {
namespace {

using std::chrono::minutes;

class NewArchiveTest : public ::testing::Test {
 protected:
  NewArchiveTest() {
    cluster_.meta.created = now_ - std::chrono::hours(1);
    cluster_.spec.replicas = 3;
    cluster_.spec.archive = api::ArchiveSpec{{"s"}};
    cluster_.status.conditions.resize(2);
    Available().type = "Available";
    Available().status = api::ConditionStatus::kTrue;
    Available().last_transition = now_ - std::chrono::hours(1);
    Healthy().type = "BackupHealthy";
  }

  api::Condition& Available() { return cluster_.status.conditions.front(); }
  api::Condition& Healthy() { return cluster_.status.conditions.back(); }

  kube::Json NewPod() const {
    kube::Json pod;
    pod["metadata"]["creationTimestamp"] = api::FormatTime(now_);
    return pod;
  }

  // A new pod whose archive was complete when it was polled just now.
  kube::Json ReportingPod(bool needs_base) const {
    const kube::Json report{{"completeUntil", api::FormatTime(now_)},
                            {"needsBaseBackup", needs_base}};
    kube::Json pod = NewPod();
    pod["status"]["phase"] = "Running";
    pod["metadata"]["annotations"] = {{backup::kAnnotationArchive, report.dump()},
                                      {backup::kAnnotationArchiveAsked, api::FormatTime(now_)}};
    return pod;
  }

  // One reconcile; returns the problem that it writes to the status.
  std::string Problem(const kube::Json& pod = {}) {
    const api::Time enabled = reports_.EnabledAt({"default", "a"}, now_);
    status::BackupSummary summary;
    summary.last.last_successful_name = last_backup_;
    backup::AddArchive(
        backup::SummarizeArchive(cluster_, pod.is_null() ? nullptr : &pod, {}, now_, enabled),
        summary);
    Healthy().status =
        summary.problem.empty() ? api::ConditionStatus::kTrue : api::ConditionStatus::kFalse;
    Healthy().reason = summary.reason;
    return summary.problem;
  }

  void RestartOperator() { reports_.Forget({"default", "a"}); }

  api::Time now_{std::chrono::hours(490'000)};
  api::EtcdCluster cluster_;
  std::string last_backup_ = "monday";
  backup::ArchiveReports reports_;
};

TEST_F(NewArchiveTest, ItHasFiveMinutesFromTheTimeItWasEnabled) {
  Healthy().status = api::ConditionStatus::kFalse;
  Healthy().reason = backup::kArchiveBlocked;
  EXPECT_EQ(Problem(), "");
  now_ += minutes(4);
  EXPECT_EQ(Problem(), "") << "a second reconcile before the pod exists";
  now_ += minutes(2);
  EXPECT_NE(Problem(), "");
}

TEST_F(NewArchiveTest, PodsThatKeepFailingAreAProblemEvenWithoutABackup) {
  last_backup_.clear();
  EXPECT_EQ(Problem(NewPod()), "");
  now_ += minutes(6);
  EXPECT_NE(Problem(NewPod()), "");
  EXPECT_NE(Problem(), "") << "between two pods";
}

TEST_F(NewArchiveTest, PodsThatFailAfterTheirFirstReportDoNotClearTheProblem) {
  last_backup_.clear();
  EXPECT_EQ(Problem(ReportingPod(/*needs_base=*/true)), "");
  now_ += minutes(6);
  EXPECT_NE(Problem(NewPod()), "");
  EXPECT_NE(Problem(ReportingPod(/*needs_base=*/true)), "");
  EXPECT_EQ(Problem(ReportingPod(/*needs_base=*/false)), "");
}

// The status has the end of a current archive only to within ten minutes.
TEST_F(NewArchiveTest, TheDailyReplacementOfThePodIsNoProblem) {
  cluster_.status.backup.archive_current = true;
  cluster_.status.backup.latest_recoverable_time = now_ - minutes(9);
  EXPECT_EQ(Problem(), "");
  now_ += minutes(7);
  EXPECT_NE(Problem(), "");
}

// The report on the pod is written only every ten minutes.
TEST_F(NewArchiveTest, ANewOperatorHasTimeToPollThePod) {
  const kube::Json pod = ReportingPod(/*needs_base=*/false);
  now_ += minutes(7);
  EXPECT_EQ(Problem(pod), "");
  now_ += minutes(3);
  EXPECT_NE(Problem(pod), "");
  RestartOperator();
  EXPECT_NE(Problem(pod), "");
}

TEST_F(NewArchiveTest, ASlowBootstrapIsNoProblemOfTheArchive) {
  last_backup_.clear();
  Available().status = api::ConditionStatus::kFalse;
  EXPECT_EQ(Problem(), "");
  now_ += minutes(20);
  EXPECT_EQ(Problem(), "");
  Available().status = api::ConditionStatus::kTrue;
  Available().last_transition = now_;
  EXPECT_EQ(Problem(NewPod()), "");
}

TEST_F(NewArchiveTest, ARestartOfTheOperatorHidesNoProblem) {
  const kube::Json pending = NewPod();
  now_ += minutes(6);
  EXPECT_NE(Problem(pending), "");
  RestartOperator();
  EXPECT_NE(Problem(NewPod()), "");

  RestartOperator();
  Healthy().status = api::ConditionStatus::kTrue;
  cluster_.status.backup.latest_recoverable_time = now_ - minutes(6);
  EXPECT_NE(Problem(), "");
}

}  // namespace
}  // namespace quorate::op::controllers
