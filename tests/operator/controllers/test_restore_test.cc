// DecideRestore: the test restore that comes before any member is stopped.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "operator/api/names.h"
#include "operator/controllers/restore/restore_approval.h"
#include "operator/controllers/restore/restore_decision.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/model/approval.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"
#include "tests/operator/controllers/restore_inputs.h"

namespace quorate::op::controllers {
namespace {

using api::RestorePhase;
using ::testing::HasSubstr;

constexpr const char* kPassed = R"({"location":"a/monday","revision":57,"contentHash":"4711"})";
constexpr const char* kNotReached = R"({"reason":"BackupNotFound","message":"not reached"})";
constexpr const char* kNoDisk = R"({"reason":"DiskFull","message":"exceeded quota"})";

// An EtcdRestore that was approved in advance, and whose test restore has not run yet.
class TestRestoreTest : public testing::Test {
 protected:
  TestRestoreTest() : input_(Begin()) {
    input_.restore.status = {};
    input_.now = api::Time(std::chrono::hours(400000));
    input_.restore.meta.created = input_.now;
    input_.restore.spec.source->time = input_.now - std::chrono::hours(1);
    input_.restore.spec.safety_backup.policy = api::SafetyBackup::kSkip;
    Approve(input_);
  }
  // One reconcile: creates or deletes the pod as decided.
  restore::RestoreAction Step() {
    const restore::RestoreDecision decision = restore::DecideRestore(input_);
    input_.restore.status = decision.status;
    if (decision.action == restore::RestoreAction::kDeletePod) input_.job = {};
    if (decision.action == restore::RestoreAction::kCreatePod) {
      input_.job = backup_plan::JobRunning{.created = input_.now};
      input_.job_approval = restore::ApprovalOf(input_.restore);
    }
    return decision.action;
  }
  void EndPod(const std::string& report) {
    ASSERT_TRUE(std::holds_alternative<backup_plan::JobRunning>(input_.job));
    const bool good = report.find("reason") == std::string::npos;
    input_.job = backup_plan::EndedJob(good, report, input_.now);
  }
  void RunTest(const std::string& report) {
    ASSERT_EQ(Step(), restore::RestoreAction::kCreatePod) << message();
    EndPod(report);
    Step();
    if (report.find("location") == std::string::npos) return;
    EXPECT_EQ(Step(), restore::RestoreAction::kDeletePod);
  }
  void SetApproval(const std::string& value) {
    input_.restore.meta.annotations[std::string(api::kAnnotationApprove)] = value;
  }
  // No member is stopped, however often the controller reconciles.
  void ExpectToWait() {
    for (int i = 0; i < 3; ++i) EXPECT_NE(Step(), restore::RestoreAction::kIssueOrder);
  }
  RestorePhase phase() const { return input_.restore.status.phase; }
  const std::string& message() const { return input_.restore.status.message; }

  restore::RestoreInput input_;
};

TEST_F(TestRestoreTest, ComesBeforeTheClusterStopsAndFindsTheRevision) {
  EXPECT_EQ(Step(), restore::RestoreAction::kCreatePod);
  EXPECT_EQ(Step(), restore::RestoreAction::kNone);
  EXPECT_EQ(phase(), RestorePhase::kPending);
  EndPod(R"({"ok":true,"location":"x","revision":57,"contentHash":"4711"})");
  EXPECT_EQ(Step(), restore::RestoreAction::kNone)
      << "the result is recorded before its pod is deleted";
  EXPECT_EQ(Step(), restore::RestoreAction::kDeletePod);
  EXPECT_EQ(Step(), restore::RestoreAction::kIssueOrder);
  EXPECT_EQ(input_.restore.status.content_hash, "4711");
  EXPECT_EQ(input_.restore.status.to_revision, 57);
  EXPECT_THAT(input_.restore.status.plan, HasSubstr("(revision 57)"));
  EXPECT_THAT(input_.restore.status.plan, HasSubstr("A test restore of x passed."));
}

// The key of a backup may have been removed since it was verified.
TEST_F(TestRestoreTest, AVerifiedBackupIsTestedAgain) {
  input_.restore.spec.source->time.reset();
  RunTest(R"({"reason":"KeyMissing","message":"key k1 is missing"})");
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("key k1 is missing"));
}

TEST_F(TestRestoreTest, ALateApprovalRenewsTheResult) {
  SetApproval("");
  RunTest(kPassed);
  ExpectToWait();
  ASSERT_EQ(phase(), RestorePhase::kAwaitingApproval);
  SetApproval(input_.restore.status.plan_id);
  EXPECT_EQ(Step(), restore::RestoreAction::kNone);
  const restore::RestoreInput approved = input_;
  RunTest(R"({"reason":"KeyMissing","message":"key k1 is missing"})");
  ExpectToWait();
  input_ = approved;
  RunTest(kPassed);
  EXPECT_EQ(Step(), restore::RestoreAction::kIssueOrder);
}

TEST_F(TestRestoreTest, ASlowSafetyBackupRenewsTheResult) {
  input_.restore.spec.safety_backup.policy = api::SafetyBackup::kRequired;
  RunTest(kPassed);
  EXPECT_EQ(Step(), restore::RestoreAction::kCreateSafetyBackup);
  input_.now += std::chrono::minutes(6);
  BackUp(input_, api::BackupPhase::kCompleted);
  EXPECT_EQ(Step(), restore::RestoreAction::kNone);
  RunTest(kPassed);
  EXPECT_EQ(phase(), RestorePhase::kSafetyBackup) << "it keeps its turn";
  EXPECT_EQ(Step(), restore::RestoreAction::kIssueOrder);
}

TEST_F(TestRestoreTest, ARestoreThatHasWaitedTakesAnotherSafetyBackup) {
  input_.restore.spec.safety_backup.policy = api::SafetyBackup::kRequired;
  RunTest(kPassed);
  EXPECT_EQ(Step(), restore::RestoreAction::kCreateSafetyBackup);
  BackUp(input_, api::BackupPhase::kCompleted);
  const api::Labels approved = std::exchange(input_.restore.meta.annotations, {});
  Step();
  ASSERT_EQ(phase(), RestorePhase::kAwaitingApproval);
  input_.restore.meta.annotations = approved;
  EXPECT_EQ(Step(), restore::RestoreAction::kNone);
  EXPECT_THAT(restore::SafetyBackupName(input_.restore), testing::StartsWith("back-before-"));
  input_.safety.reset();
  EXPECT_EQ(Step(), restore::RestoreAction::kCreateSafetyBackup);
  BackUp(input_, api::BackupPhase::kCompleted);
  EXPECT_EQ(Step(), restore::RestoreAction::kIssueOrder);
}

TEST_F(TestRestoreTest, APlanIdDoesNotApproveAnotherResultOrAnotherObject) {
  SetApproval("");
  RunTest(kPassed);
  Step();
  SetApproval(input_.restore.status.plan_id);
  const restore::RestoreInput approved = input_;
  Step();
  RunTest(R"({"location":"a/monday","revision":57,"contentHash":"1"})");
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("neither the current status.planID nor"));
  input_ = approved;
  input_.restore.meta.uid = "r2";
  input_.restore.status = {};
  RunTest(kPassed);
  ExpectToWait();
  EXPECT_EQ(phase(), RestorePhase::kAwaitingApproval);
}

TEST_F(TestRestoreTest, AReceiptInTheStoreVoidsAnApprovalInAdvance) {
  RunTest(R"({"location":"a/monday","revision":57,"restoredAt":"2026-01-01T00:00:00Z"})");
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("already approved and started at 2026-01-01T00:00:00Z"));
  SetApproval(input_.restore.status.plan_id);
  Step();
  RunTest(R"({"location":"a/monday","revision":57,"restoredAt":"2026-01-01T00:00:00Z"})");
  EXPECT_EQ(Step(), restore::RestoreAction::kIssueOrder);
}

// Everything is applied from Git, and the restore ran under a release that left no receipt.
TEST_F(TestRestoreTest, ARestoreThatCameWithABootstrappedClusterNeedsANewApproval) {
  input_.cluster.emplace().spec.bootstrap.emplace().restore.emplace();
  input_.cluster->meta.created = input_.now;
  EXPECT_EQ(Step(), restore::RestoreAction::kCreatePod);
  Serve(*input_.cluster, "beef");
  EndPod(kPassed);
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("created together with a cluster"));
}

TEST_F(TestRestoreTest, ARestoreThatCameWithAContinuedClusterNeedsANewApproval) {
  input_.cluster.emplace().spec.bootstrap.emplace().continue_from.emplace();
  input_.cluster->meta.created = input_.now;
  EXPECT_EQ(Step(), restore::RestoreAction::kCreatePod);
  Serve(*input_.cluster, "beef");
  EndPod(kPassed);
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("created together with a cluster"));
}

TEST_F(TestRestoreTest, AChoiceOfANewClusterNeedsNoSecondApproval) {
  input_.cluster.emplace().spec.bootstrap.emplace().restore.emplace();
  input_.cluster->meta.created = input_.now;
  input_.restore.meta.labels["quorate.dev/cluster-uid"] = input_.cluster->meta.uid = "new";
  EXPECT_EQ(Step(), restore::RestoreAction::kCreatePod);
  EXPECT_EQ(input_.restore.status.plan_id_required, "");
}

TEST_F(TestRestoreTest, AMistypedRestoreDoesNotFollowTheCorrectedOne) {
  RunTest(kNotReached);
  input_.now += std::chrono::hours(1);
  model::Fork(*input_.cluster, "Undo", input_.now);
  restore::LoadHistory(input_);
  EXPECT_EQ(Step(), restore::RestoreAction::kDeletePod);
  RunTest(kPassed);
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("the cluster was restored or recovered while"));
}

TEST_F(TestRestoreTest, ATestThatKeepsFailingEndsTheRestore) {
  for (int attempt = 0; attempt < 15; ++attempt) {
    RunTest(kNotReached);
    input_.now += std::chrono::minutes(1);
    Step();
    ASSERT_EQ(phase(), RestorePhase::kPending);
  }
  RunTest(kNotReached);
  EXPECT_EQ(phase(), RestorePhase::kFailed);
  EXPECT_THAT(message(), HasSubstr("not reached"));
}

TEST_F(TestRestoreTest, TheNewestStateIsPinnedToWhatWasTested) {
  input_.restore.spec.source = {.store_ref = api::LocalRef{"s"}, .path = "db/a", .newest = true};
  RunTest(R"({"location":"db/a/u/monday","revision":57,"timeline":"t2"})");
  EXPECT_EQ(restore::PinnedSourceOf(input_), (api::RestoreSpec{.store_ref = api::LocalRef{"s"},
                                                               .path = "db/a/u/monday",
                                                               .revision = 57,
                                                               .timeline = "t2"}));
}

TEST_F(TestRestoreTest, AStoreThatIsUnavailableForMinutesDoesNotEndTheRestore) {
  for (int attempt = 0; attempt < 5; ++attempt) {
    RunTest(R"({"reason":"StoreUnreachable","message":"503"})");
    input_.now += std::chrono::minutes(1);
    EXPECT_EQ(Step(), restore::RestoreAction::kDeletePod);
  }
  RunTest(kPassed);
  EXPECT_EQ(Step(), restore::RestoreAction::kIssueOrder);
}

TEST_F(TestRestoreTest, AnAmbiguousSourceFailsTheRestoreAtOnce) {
  RunTest(R"({"reason":"AmbiguousSource","message":"two timelines have this revision"})");
  EXPECT_EQ(phase(), RestorePhase::kFailed);
}

TEST_F(TestRestoreTest, AnUnsupportedFormatFailsTheRestoreAtOnce) {
  RunTest(R"({"reason":"UnsupportedFormat","message":"format 9"})");
  EXPECT_EQ(phase(), RestorePhase::kFailed);
}

TEST_F(TestRestoreTest, ABackupInAnotherStoreThanTheArchiveIsNamedAsTheCause) {
  input_.cluster->spec.archive = api::ArchiveSpec{{"other"}};
  RunTest(kNotReached);
  EXPECT_THAT(message(), HasSubstr("in EtcdBackupStore s, but the archive is in other"));
}

TEST_F(TestRestoreTest, ARestorePointBeyondTheArchiveStopsNothing) {
  input_.cluster->spec.archive = api::ArchiveSpec{{"s"}};
  for (int attempt = 0; attempt < 5; ++attempt) {
    EXPECT_EQ(Step(), restore::RestoreAction::kCreatePod);
    EndPod(R"({"ok":false,"reason":"BackupNotFound","message":"the archive does not reach it"})");
    EXPECT_EQ(Step(), restore::RestoreAction::kNone);
    EXPECT_THAT(message(), HasSubstr("the archive does not reach it; retrying"));
    input_.now += std::chrono::minutes(1);
    EXPECT_EQ(Step(), restore::RestoreAction::kDeletePod);
  }
  EXPECT_EQ(phase(), RestorePhase::kPending);
}

TEST_F(TestRestoreTest, ABackupFoundDamagedTwiceFailsTheRestore) {
  const char* const damaged = R"({"ok":false,"reason":"BackupDamaged","message":"a byte differs"})";
  EXPECT_EQ(Step(), restore::RestoreAction::kCreatePod);
  EndPod(damaged);
  EXPECT_EQ(Step(), restore::RestoreAction::kDeletePod);
  EXPECT_EQ(Step(), restore::RestoreAction::kCreatePod);
  EndPod(damaged);
  EXPECT_EQ(Step(), restore::RestoreAction::kDeletePod);
  EXPECT_EQ(phase(), RestorePhase::kFailed);
  EXPECT_THAT(message(), HasSubstr("nothing was changed"));
  EXPECT_THAT(message(), HasSubstr("a byte differs"));
}

TEST_F(TestRestoreTest, AnUntestedRestoreNeedsTheIdOfThePlanThatSaysSo) {
  const std::vector<std::function<void()>> obstacles = {
      [&] {
        input_.job =
            backup_plan::JobBlocked{.message = "the API server rejected the pod: exceeded quota"};
        ExpectToWait();
        EXPECT_EQ(phase(), RestorePhase::kPending) << "the quota may free up soon";
        input_.now += std::chrono::minutes(6);
      },
      [&] { EndPod(R"({"ok":false,"reason":"DiskFull","message":"exceeded quota"})"); },
      [&] {
        std::get<backup_plan::JobRunning>(input_.job).problem = "Unschedulable: exceeded quota";
        input_.now += std::chrono::minutes(6);
      }};
  for (const auto& happen : obstacles) {
    const restore::RestoreInput before = input_;
    EXPECT_EQ(Step(), restore::RestoreAction::kCreatePod);
    happen();
    Step();
    ExpectToWait();
    EXPECT_THAT(message(), HasSubstr("because no test restore could run"));
    SetApproval(input_.restore.status.plan_id);
    EXPECT_EQ(Step(), restore::RestoreAction::kIssueOrder);
    EXPECT_THAT(input_.restore.status.plan, HasSubstr("NO test restore could run"));
    EXPECT_THAT(input_.restore.status.plan, HasSubstr("exceeded quota"));
    input_ = before;
  }
}

TEST_F(TestRestoreTest, AFailedTestHoldsWhileTheClusterIsDownOrNoPodCanRun) {
  RunTest(kNotReached);
  input_.cluster->status.conditions.clear();
  ExpectToWait();
  input_.now += std::chrono::minutes(1);
  EXPECT_EQ(Step(), restore::RestoreAction::kDeletePod);
  RunTest(kNoDisk);
  ExpectToWait();
  EXPECT_EQ(phase(), RestorePhase::kPending);
  EXPECT_EQ(input_.restore.status.plan_id, "") << "there is nothing to approve";
}

TEST_F(TestRestoreTest, OnlyAClusterWithoutAnyDataIsRestoredWithoutIt) {
  input_.cluster->meta.uid = "u";
  input_.cluster->status.conditions.clear();
  EXPECT_EQ(restore::DecideRestore(input_).action, restore::RestoreAction::kCreatePod);
  input_.restore.meta.annotations[std::string(api::kAnnotationTotalLoss)] = "u";
  EXPECT_EQ(Step(), restore::RestoreAction::kIssueOrder);
}

}  // namespace
}  // namespace quorate::op::controllers
