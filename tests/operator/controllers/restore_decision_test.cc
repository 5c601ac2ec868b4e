// DecideRestore: every step of an EtcdRestore, including the test restore that comes first.
#include "operator/controllers/restore/restore_decision.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "operator/api/names.h"
#include "operator/controllers/restore/restore_approval.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/controllers/restore/restore_volumes.h"
#include "operator/model/approval.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"
#include "tests/operator/controllers/restore_inputs.h"

namespace quorate::op::controllers {
namespace {

using api::RestorePhase;
using ::testing::HasSubstr;
using ::testing::Not;

struct Row {
  const char* name;
  std::function<void(restore::RestoreInput&)> change;
  RestorePhase phase;
  restore::RestoreAction action;
  const char* message;
};

TEST(RestoreDecisionTest, EachStateHasItsNextStep) {
  using enum RestorePhase;
  const std::vector<Row> rows = {
      {"new", [](restore::RestoreInput&) {}, kAwaitingApproval, restore::RestoreAction::kNone,
       "approve=plan-"},
      {"another cluster's name approves nothing",
       [](restore::RestoreInput& i) {
         i.restore.meta.annotations[std::string(api::kAnnotationApprove)] = "b";
       },
       kAwaitingApproval, restore::RestoreAction::kNone,
       "quorate.dev/approve=b does not approve this plan"},
      {"no such backup",
       [](restore::RestoreInput& i) { i.source.problem = "backup monday is gone"; }, kPending,
       restore::RestoreAction::kNone, "monday is gone"},
      {"no such cluster", [](restore::RestoreInput& i) { i.cluster.reset(); }, kPending,
       restore::RestoreAction::kNone, "does not exist"},
      {"approved", Approve, kSafetyBackup, restore::RestoreAction::kCreateSafetyBackup,
       "back-before"},
      {"approved, without a backup",
       [](restore::RestoreInput& i) {
         Approve(i);
         i.restore.spec.safety_backup.policy = api::SafetyBackup::kSkip;
       },
       kRestoring, restore::RestoreAction::kIssueOrder, "is stopping its members"},
      {"another one has begun",
       [](restore::RestoreInput& i) {
         Approve(i);
         i.blocked_by = "first";
       },
       kAwaitingApproval, restore::RestoreAction::kNone,
       "EtcdRestore first to finish; if that one"},
      {"the backup runs", [](restore::RestoreInput& i) { BackUp(i, api::BackupPhase::kRunning); },
       kSafetyBackup, restore::RestoreAction::kNone, "back-before, to complete"},
      {"a cluster without a quorum cannot be backed up",
       [](restore::RestoreInput& i) {
         BackUp(i, api::BackupPhase::kPending);
         LoseQuorum(i);
       },
       kRestoring, restore::RestoreAction::kIssueOrder, "is stopping its members"},
      {"the kept volumes have no quorum",
       [](restore::RestoreInput& i) {
         ExecuteOrder(i, "r0");
         i.volumes["cafe"] = 1;
         i.restore.spec.source.reset();
         i.restore.spec.undo = true;
       },
       kFailed, restore::RestoreAction::kNone, "have no quorum (1 of 3)"},
      {"completed, and the kept volumes have no quorum",
       [](restore::RestoreInput& i) {
         ExecuteOrder(i, "r1");
         Serve(*i.cluster, "beef");
         i.volumes["cafe"] = 1;
       },
       api::RestorePhase::kCompleted, restore::RestoreAction::kNone, "have no quorum (1 of 3)"},
      {"the cluster is deleted",
       [](restore::RestoreInput& i) {
         i.restore.status.phase = kRestoring;
         i.cluster.reset();
       },
       kFailed, restore::RestoreAction::kNone, "create it again"},
      {"the backup never starts",
       [](restore::RestoreInput& i) {
         BackUp(i, api::BackupPhase::kPending);
         i.safety->meta.created = i.now - model::kRestoreFailsAfter;
       },
       kFailed, restore::RestoreAction::kNone, "nothing was changed"},
      {"the pod that writes the keys has no node yet",
       [](restore::RestoreInput& i) {
         i.restore.spec.mode = api::RestoreMode::kKeys;
         i.restore.status.phase = kRestoring;
         i.job = backup_plan::JobRunning{false, "no node", i.now};
       },
       kRestoring, restore::RestoreAction::kNone, "is pending: no node"},
      {"the pod that writes the keys never starts",
       [](restore::RestoreInput& i) {
         i.restore.spec.mode = api::RestoreMode::kKeys;
         i.restore.status.phase = kRestoring;
         i.job = backup_plan::JobRunning{false, "no node", i.now - model::kRestoreFailsAfter};
       },
       kFailed, restore::RestoreAction::kDeletePod, "no node"},
      {"it was chosen after a loss, but the quorum has returned",
       [](restore::RestoreInput& i) {
         Approve(i);
         i.restore.meta.labels = api::ClusterLabels("a", "u");
       },
       kFailed, restore::RestoreAction::kDeletePod, "has recovered in another way"},
      {"the backup failed", [](restore::RestoreInput& i) { BackUp(i, api::BackupPhase::kFailed); },
       kFailed, restore::RestoreAction::kNone, "nothing was changed"},
      {"the backup is complete",
       [](restore::RestoreInput& i) { BackUp(i, api::BackupPhase::kCompleted); }, kRestoring,
       restore::RestoreAction::kIssueOrder, "is stopping its members"},
      {"the cluster has the order of another one",
       [](restore::RestoreInput& i) {
         BackUp(i, api::BackupPhase::kCompleted);
         IssueOrder(i, "r2");
       },
       kSafetyBackup, restore::RestoreAction::kNone, "of-r2"},
      {"the order was issued, but the status was lost",
       [](restore::RestoreInput& i) { IssueOrder(i, "r1"); }, kRestoring,
       restore::RestoreAction::kNone, "is stopping its members"},
      {"withdrawn", [](restore::RestoreInput& i) { i.restore.status.phase = kRestoring; }, kFailed,
       restore::RestoreAction::kNone, "EtcdCluster a keeps its data"},
      {"the approval is removed during the safety backup",
       [](restore::RestoreInput& i) {
         BackUp(i, api::BackupPhase::kCompleted);
         i.restore.meta.annotations.clear();
       },
       kAwaitingApproval, restore::RestoreAction::kNone, "approve=plan-"},
      {"the order was executed", [](restore::RestoreInput& i) { ExecuteOrder(i, "r1"); },
       kRestoring, restore::RestoreAction::kNone, "is being restored"},
      {"it serves",
       [](restore::RestoreInput& i) {
         ExecuteOrder(i, "r1");
         Serve(*i.cluster, "beef");
       },
       kCompleted, restore::RestoreAction::kNone, "is serving the restored data"},
      {"another one followed",
       [](restore::RestoreInput& i) {
         ExecuteOrder(i, "r1");
         ExecuteOrder(i, "r2");
       },
       kFailed, restore::RestoreAction::kNone, "of-r2"},
      {"nothing to undo",
       [](restore::RestoreInput& i) {
         i.restore.spec.source.reset();
         i.restore.spec.undo = true;
       },
       kFailed, restore::RestoreAction::kNone, "has no earlier state"},
      {"undone before the new cluster was formed",
       [](restore::RestoreInput& i) {
         ExecuteOrder(i, "r0");
         i.restore.spec.source.reset();
         i.restore.spec.undo = true;
         Approve(i);
       },
       kRestoring, restore::RestoreAction::kIssueOrder, "is stopping its members"},
  };
  for (const Row& row : rows) {
    SCOPED_TRACE(row.name);
    restore::RestoreInput input = Begin();
    row.change(input);
    const restore::RestoreDecision decision = restore::DecideRestore(input);
    EXPECT_EQ(api::Word(decision.status.phase), api::Word(row.phase));
    EXPECT_EQ(decision.action, row.action);
    EXPECT_THAT(decision.status.message, HasSubstr(row.message));
  }
}

// The ID is the one that the terms and the hash of release 0.4 give.
TEST(RestoreDecisionTest, AnApprovalFromBeforeAnUpgradeStaysValid) {
  restore::RestoreInput input = Begin();
  input.restore.meta.annotations["quorate.dev/approve"] = "plan-qgnbg6kq";
  input.restore.status.test_restore->approval = "plan-qgnbg6kq";
  EXPECT_EQ(restore::DecideRestore(input).status.phase, RestorePhase::kSafetyBackup);
}

TEST(RestoreDecisionTest, ARequestIdDoesNotApproveAnEditedCopy) {
  restore::RestoreInput input = Begin();
  input.restore.meta.annotations["quorate.dev/approve"] = model::RequestIdOf(input.restore);
  EXPECT_EQ(restore::DecideRestore(input).status.phase, RestorePhase::kSafetyBackup);
  input.restore.spec.source->revision = 41;
  EXPECT_EQ(restore::DecideRestore(input).status.phase, RestorePhase::kAwaitingApproval);
}

TEST(RestoreDecisionTest, OneDiscardedRevisionIsSingular) {
  restore::RestoreInput input = Begin();
  input.live_revision = input.source.revision + 1;
  EXPECT_THAT(restore::DecideRestore(input).status.plan, HasSubstr(" 1 revision so far"));
}

TEST(RestoreDecisionTest, ThePlanCountsTheDiscardedWritesWhichDoNotChangeItsId) {
  restore::RestoreInput input = Begin();
  input.live_revision = 213;
  const api::Choice plan = restore::DecideRestore(input).status.choices.at(0);
  EXPECT_EQ(plan.discarded_revisions, 173);
  EXPECT_TRUE(plan.undoable);
  input.live_revision = 300;
  EXPECT_EQ(restore::DecideRestore(input).status.plan_id, plan.id);
}

// A restore that was approved during a migration used to start days later, when that was finished.
TEST(RestoreDecisionTest, AnApprovalLapsesWhenThePlanIsBlockedOrGetsWorse) {
  const std::vector<std::function<void(restore::RestoreInput&)>> changes = {
      [](restore::RestoreInput& i) {
        i.cluster->status.operation.emplace().type = api::OperationType::kMigrate;
        i.restore.status = restore::DecideRestore(i).status;
        EXPECT_THAT(i.restore.status.message, HasSubstr("finish the migration first"));
        i.cluster->status.operation.reset();
      },
      [](restore::RestoreInput& i) { i.volumes["cafe"] = 1; }, LoseQuorum};
  for (const auto& change : changes) {
    for (const bool by_name : {true, false}) {
      restore::RestoreInput input = Begin();
      std::string& approval = input.restore.meta.annotations[std::string(api::kAnnotationApprove)];
      approval = by_name ? "a" : restore::DecideRestore(input).status.plan_id;
      input.restore.status = restore::DecideRestore(input).status;
      ASSERT_EQ(input.restore.status.phase, RestorePhase::kSafetyBackup);
      change(input);
      input.restore.status = restore::DecideRestore(input).status;
      ASSERT_EQ(input.restore.status.phase, RestorePhase::kAwaitingApproval);
      approval = input.restore.status.choices.at(0).id;
      EXPECT_NE(restore::DecideRestore(input).status.phase, RestorePhase::kAwaitingApproval);
    }
  }
}

TEST(RestoreDecisionTest, ARestoreForAConfirmedLossDoesNotWaitForTheQuorumAgain) {
  restore::RestoreInput input = Begin();
  LoseQuorum(input);
  input.cluster->status.conditions.front().last_transition = input.now;
  EXPECT_THAT(restore::DecideRestore(input).status.message, HasSubstr("regains its quorum"));
  input.restore.meta.labels[std::string(api::kLabelClusterUid)] = input.cluster->meta.uid;
  EXPECT_EQ(restore::DecideRestore(input).status.phase, RestorePhase::kAwaitingApproval);
}

TEST(RestoreDecisionTest, OnlyARestoreThatIsStuckSaysHowToUndoIt) {
  restore::RestoreInput input = Begin();
  ExecuteOrder(input, "r1");
  EXPECT_THAT(restore::DecideRestore(input).status.message, Not(HasSubstr("undo")));
  input.cluster->status.conditions = {{"Stalled", api::ConditionStatus::kTrue, 0, {}, "Test", ""}};
  EXPECT_THAT(restore::DecideRestore(input).status.message, HasSubstr("restore a --undo"));
  input.restore.spec.source.reset();
  input.restore.spec.undo = true;
  EXPECT_THAT(restore::DecideRestore(input).status.message, Not(HasSubstr("undo")));
}

TEST(RestoreDecisionTest, ThePlanOfABackupAloneNamesItsRevisionAndTheOmittedArchive) {
  restore::RestoreInput input = Begin();
  EXPECT_THAT(restore::DecideRestore(input).status.plan, Not(HasSubstr("archived")));
  input.cluster->spec.archive = api::ArchiveSpec{{"s"}};
  EXPECT_THAT(restore::DecideRestore(input).status.plan,
              HasSubstr("archived after it are left out"));

  input = Begin();
  api::RestoreSpec& source = input.restore.spec.source.emplace();
  source.store_ref = api::LocalRef{"s"};
  source.path = "a/monday";
  input.source.revision = 0;
  input.restore.status.to_revision = 9;  // as the test restore has found
  EXPECT_THAT(restore::DecideRestore(input).status.plan, HasSubstr("(revision 9)"));
  EXPECT_THAT(restore::DecideRestore(input).status.plan,
              HasSubstr("archived after it are left out"));
  source.revision = 12;
  EXPECT_THAT(restore::DecideRestore(input).status.plan, HasSubstr("revision 12"));
  EXPECT_THAT(restore::DecideRestore(input).status.plan, Not(HasSubstr("left out")));
}

TEST(RestoreDecisionTest, ThePlanKnowsThatARestoredClusterIsAboveItsLastBackup) {
  restore::RestoreInput input = Begin();
  input.cluster->status.backup.last_successful_revision = 40;
  ExecuteOrder(input, "r0");
  Serve(*input.cluster, "beef");
  EXPECT_THAT(restore::DecideRestore(input).status.plan,
              HasSubstr("has reached at least revision 1000000090"));
  input.restore.spec.source->revision = 1000000095;
  EXPECT_THAT(restore::DecideRestore(input).status.plan, Not(HasSubstr("1000000090")));
  api::Choice& survivor = input.cluster->status.choices.emplace_back();
  survivor.action = api::ChoiceAction::kRecover;
  survivor.revision = 1000000096;
  EXPECT_THAT(restore::DecideRestore(input).status.plan, HasSubstr("at least revision 1000000096"));
}

TEST(RestoreDecisionTest, UnusableVolumesExpireAlthoughTheyAllowNoUndo) {
  restore::RestoreInput input = Begin();
  input.restore.spec.keep_volumes_for = std::chrono::hours(1);
  ExecuteOrder(input, "r1");
  Serve(*input.cluster, "beef");
  input.volumes.erase("cafe");
  input.restore.status = restore::DecideRestore(input).status;
  EXPECT_THAT(input.restore.status.message, HasSubstr("cannot be undone"));
  EXPECT_TRUE(restore::KeptVolumes::WillExpire(input.restore));
}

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
