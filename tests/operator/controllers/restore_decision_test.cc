// DecideRestore: the steps of an EtcdRestore after its test restore.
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
      {"the order for a loss was dropped with all annotations",
       [](restore::RestoreInput& i) {
         i.restore.status.phase = kRestoring;
         i.restore.meta.labels["quorate.dev/cluster-uid"] = i.cluster->meta.uid;
       },
       kPending, restore::RestoreAction::kNone, "starts again"},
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

TEST(RestoreDecisionTest, OnlyARestoreInPlaceIsAdvisedToSkipItsSafetyBackup) {
  restore::RestoreInput input = Begin();
  BackUp(input, api::BackupPhase::kPending);
  LoseQuorum(input);
  EXPECT_THAT(restore::DecideSafetyBackup(input).value().status.message, HasSubstr("Skip"));
  input.restore.spec.mode = api::RestoreMode::kKeys;
  EXPECT_THAT(restore::DecideSafetyBackup(input).value().status.message, Not(HasSubstr("Skip")));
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

}  // namespace
}  // namespace quorate::op::controllers
