// DecideReturn: the life of an EtcdRestore, decision by decision, and the trial that comes first.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "api/names.h"
#include "api/restore_record.h"
#include "api/timeline.h"
#include "controllers/restore_approval.h"
#include "controllers/return_decision.h"

namespace quorate::controllers {
namespace {

using api::ReturnPhase;
using ::testing::HasSubstr;
using ::testing::Not;

void Write(api::EtcdCluster& cluster, const api::AnnotationChanges& changes) {
  for (const auto& [key, value] : changes) {
    if (value) cluster.meta.annotations[key] = *value;
    if (!value) cluster.meta.annotations.erase(key);
  }
}

void HandOver(ReturnInput& input, const std::string& uid) {
  Write(*input.cluster,
        api::MakeOrder({uid, "of-" + uid, input.restore.spec.source, /*revision=*/90}));
}

void CarryOut(ReturnInput& input, const std::string& uid) {
  HandOver(input, uid);
  const auto changes = api::BeginIncarnation(*input.cluster, uid);
  ASSERT_TRUE(changes.ok());
  Write(*input.cluster, *changes);
}

void Serve(api::EtcdCluster& cluster, const std::string& id) {
  cluster.meta.annotations[std::string(api::kAnnotationClusterId)] = id;
  cluster.status.cluster_id = id;
  cluster.status.conditions = {{"Available", api::ConditionStatus::kTrue, 0, {}, "Test", ""}};
}

void Approve(ReturnInput& input) {
  input.restore.meta.annotations[std::string(api::kAnnotationApprove)] = "a";
}

void BackUp(ReturnInput& input, api::BackupPhase phase) {
  input.restore.status.phase = ReturnPhase::kSafetyBackup;
  Approve(input);
  input.safety.emplace().status.phase = phase;
  input.safety->status.revision = 88;
}

// A cluster that serves, and an EtcdRestore whose test restore has just passed.
ReturnInput Begin() {
  ReturnInput input;
  input.restore.meta.name = "back";
  input.restore.meta.uid = "r1";
  input.restore.spec.cluster_ref.name = "a";
  input.restore.spec.source.emplace().backup_ref = api::LocalRef{"monday"};
  input.cluster.emplace().meta.name = "a";
  Serve(*input.cluster, "cafe");
  input.source = {"", "EtcdBackup monday", "s", 40, {}, false};
  input.source.path = "a/monday";
  input.source.content_hash = "815";
  input.restore.status.test_restore = {"a/monday", "", input.now, "a"};
  return input;
}

struct Row {
  const char* story;
  std::function<void(ReturnInput&)> change;
  ReturnPhase phase;
  ReturnAction action;
  const char* message;
};

TEST(ReturnDecisionTest, EachStateHasItsNextStep) {
  using enum ReturnPhase;
  const std::vector<Row> rows = {
      {"new", [](ReturnInput&) {}, kAwaitingApproval, ReturnAction::kNone, "approve=plan-"},
      {"another cluster's name approves nothing",
       [](ReturnInput& i) {
         i.restore.meta.annotations[std::string(api::kAnnotationApprove)] = "b";
       },
       kAwaitingApproval, ReturnAction::kNone, "quorate.dev/approve=b does not approve this plan"},
      {"no such backup", [](ReturnInput& i) { i.source.problem = "backup monday is gone"; },
       kPending, ReturnAction::kNone, "monday is gone"},
      {"no such cluster", [](ReturnInput& i) { i.cluster.reset(); }, kPending, ReturnAction::kNone,
       "does not exist"},
      {"approved", Approve, kSafetyBackup, ReturnAction::kMakeSafetyBackup, "back-before"},
      {"approved, without a backup",
       [](ReturnInput& i) {
         Approve(i);
         i.restore.spec.safety_backup.policy = api::SafetyBackup::kSkip;
       },
       kRestoring, ReturnAction::kHandOver, "stops its members"},
      {"another one has begun",
       [](ReturnInput& i) {
         Approve(i);
         i.blocked_by = "first";
       },
       kAwaitingApproval, ReturnAction::kNone, "EtcdRestore first was carried out; if that one"},
      {"the backup runs", [](ReturnInput& i) { BackUp(i, api::BackupPhase::kRunning); },
       kSafetyBackup, ReturnAction::kNone, "has to be complete"},
      {"the backup waits for a cluster without a quorum",
       [](ReturnInput& i) {
         BackUp(i, api::BackupPhase::kPending);
         i.cluster->status.conditions.clear();
       },
       kSafetyBackup, ReturnAction::kNone, "delete this EtcdRestore and make another one"},
      {"the backup failed", [](ReturnInput& i) { BackUp(i, api::BackupPhase::kFailed); }, kFailed,
       ReturnAction::kNone, "nothing was changed"},
      {"the backup is complete", [](ReturnInput& i) { BackUp(i, api::BackupPhase::kCompleted); },
       kRestoring, ReturnAction::kHandOver, "stops its members"},
      {"the cluster has the order of another one",
       [](ReturnInput& i) {
         BackUp(i, api::BackupPhase::kCompleted);
         HandOver(i, "r2");
       },
       kSafetyBackup, ReturnAction::kNone, "of-r2"},
      {"handed over, but the status was lost", [](ReturnInput& i) { HandOver(i, "r1"); },
       kRestoring, ReturnAction::kNone, "stops its members"},
      {"withdrawn", [](ReturnInput& i) { i.restore.status.phase = kRestoring; }, kFailed,
       ReturnAction::kNone, "goes on as it was"},
      {"the approval is removed during the safety backup",
       [](ReturnInput& i) {
         BackUp(i, api::BackupPhase::kCompleted);
         i.restore.meta.annotations.clear();
       },
       kAwaitingApproval, ReturnAction::kNone, "approve=plan-"},
      {"carried out", [](ReturnInput& i) { CarryOut(i, "r1"); }, kRestoring, ReturnAction::kNone,
       "is being restored"},
      {"it serves",
       [](ReturnInput& i) {
         CarryOut(i, "r1");
         Serve(*i.cluster, "beef");
       },
       kCompleted, ReturnAction::kNone, "serves the earlier state"},
      {"another one followed",
       [](ReturnInput& i) {
         CarryOut(i, "r1");
         CarryOut(i, "r2");
       },
       kFailed, ReturnAction::kNone, "of-r2"},
      {"nothing to take back",
       [](ReturnInput& i) {
         i.restore.spec.source.reset();
         i.restore.spec.undo = true;
       },
       kFailed, ReturnAction::kNone, "never returned"},
      {"taken back before the new cluster was formed",
       [](ReturnInput& i) {
         CarryOut(i, "r0");
         i.restore.spec.source.reset();
         i.restore.spec.undo = true;
         Approve(i);
       },
       kRestoring, ReturnAction::kHandOver, "stops its members"},
  };
  for (const Row& row : rows) {
    SCOPED_TRACE(row.story);
    ReturnInput input = Begin();
    row.change(input);
    const ReturnDecision decision = DecideReturn(input);
    EXPECT_EQ(api::Word(decision.status.phase), api::Word(row.phase));
    EXPECT_EQ(decision.action, row.action);
    EXPECT_THAT(decision.status.message, HasSubstr(row.message));
  }
}

TEST(ReturnDecisionTest, OnlyARestoreThatIsStuckSaysHowToUndoIt) {
  ReturnInput input = Begin();
  CarryOut(input, "r1");
  EXPECT_THAT(DecideReturn(input).status.message, Not(HasSubstr("undo")));
  input.cluster->status.conditions = {{"Stalled", api::ConditionStatus::kTrue, 0, {}, "Test", ""}};
  EXPECT_THAT(DecideReturn(input).status.message, HasSubstr("undo: true"));
  input.restore.spec.source.reset();
  input.restore.spec.undo = true;
  EXPECT_THAT(DecideReturn(input).status.message, Not(HasSubstr("undo")));
}

constexpr const char* kPassed = R"({"location":"a/monday","revision":57,"contentHash":"4711"})";
constexpr const char* kNotReached = R"({"reason":"BackupNotFound","message":"not reached"})";
constexpr const char* kNoDisk = R"({"reason":"DiskFull","message":"exceeded quota"})";

// An EtcdRestore that was approved in advance, and whose test restore has not run yet.
class ReturnTrialTest : public testing::Test {
 protected:
  ReturnTrialTest() : input_(Begin()) {
    input_.restore.status = {};
    input_.now = api::Time(std::chrono::hours(400000));
    input_.restore.meta.created = input_.now;
    input_.restore.spec.source->time = input_.now - std::chrono::hours(1);
    input_.restore.spec.safety_backup.policy = api::SafetyBackup::kSkip;
    Approve(input_);
  }
  // One step of the controller: the pod comes and goes as decided.
  ReturnAction Step() {
    const ReturnDecision decision = DecideReturn(input_);
    input_.restore.status = decision.status;
    if (decision.action == ReturnAction::kDeletePod) input_.pod.reset();
    if (decision.action == ReturnAction::kMakePod) {
      input_.pod = backup::RunPod{.name = "back-trial", .created = input_.now};
      input_.pod_approval = ApprovalOf(input_.restore);
    }
    return decision.action;
  }
  void EndPod(const std::string& report) {
    ASSERT_TRUE(input_.pod);
    const bool good = report.find("reason") == std::string::npos;
    input_.pod->phase = good ? backup::RunPodPhase::kSucceeded : backup::RunPodPhase::kFailed;
    input_.pod->finished = input_.now;
    input_.pod->report = report;
  }
  void RunTest(const std::string& report) {
    ASSERT_EQ(Step(), ReturnAction::kMakePod) << message();
    EndPod(report);
    Step();
    if (report.find("location") == std::string::npos) return;
    EXPECT_EQ(Step(), ReturnAction::kDeletePod);
  }
  void SetApproval(const std::string& value) {
    input_.restore.meta.annotations[std::string(api::kAnnotationApprove)] = value;
  }
  // Nothing is stopped, however often the controller looks.
  void ExpectToWait() {
    for (int i = 0; i < 3; ++i) EXPECT_NE(Step(), ReturnAction::kHandOver);
  }
  ReturnPhase phase() const { return input_.restore.status.phase; }
  const std::string& message() const { return input_.restore.status.message; }

  ReturnInput input_;
};

TEST_F(ReturnTrialTest, ComesBeforeTheClusterStopsAndFindsTheRevision) {
  EXPECT_EQ(Step(), ReturnAction::kMakePod);
  EXPECT_EQ(Step(), ReturnAction::kNone);
  EXPECT_EQ(phase(), ReturnPhase::kPending);
  EndPod(R"({"ok":true,"location":"x","revision":57,"contentHash":"4711"})");
  EXPECT_EQ(Step(), ReturnAction::kNone) << "the result is recorded before its pod is deleted";
  EXPECT_EQ(Step(), ReturnAction::kDeletePod);
  EXPECT_EQ(Step(), ReturnAction::kHandOver);
  EXPECT_EQ(input_.restore.status.content_hash, "4711");
  EXPECT_EQ(input_.restore.status.to_revision, 57);
  EXPECT_THAT(input_.restore.status.plan, HasSubstr("(revision 57)"));
  EXPECT_THAT(input_.restore.status.plan, HasSubstr("A test restore of x passed."));
}

// The key of a backup may have been removed since it was verified.
TEST_F(ReturnTrialTest, AVerifiedBackupIsTestedAgain) {
  input_.restore.spec.source->time.reset();
  RunTest(R"({"reason":"KeyMissing","message":"key k1 is missing"})");
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("key k1 is missing"));
}

TEST_F(ReturnTrialTest, ALateApprovalRenewsTheResult) {
  SetApproval("");
  RunTest(kPassed);
  ExpectToWait();
  ASSERT_EQ(phase(), ReturnPhase::kAwaitingApproval);
  SetApproval(input_.restore.status.plan_id);
  EXPECT_EQ(Step(), ReturnAction::kNone);
  const ReturnInput approved = input_;
  RunTest(R"({"reason":"KeyMissing","message":"key k1 is missing"})");
  ExpectToWait();
  input_ = approved;
  RunTest(kPassed);
  EXPECT_EQ(Step(), ReturnAction::kHandOver);
}

TEST_F(ReturnTrialTest, ASlowSafetyBackupRenewsTheResult) {
  input_.restore.spec.safety_backup.policy = api::SafetyBackup::kRequired;
  RunTest(kPassed);
  EXPECT_EQ(Step(), ReturnAction::kMakeSafetyBackup);
  input_.now += std::chrono::minutes(6);
  BackUp(input_, api::BackupPhase::kCompleted);
  EXPECT_EQ(Step(), ReturnAction::kNone);
  RunTest(kPassed);
  EXPECT_EQ(phase(), ReturnPhase::kSafetyBackup) << "it keeps its turn";
  EXPECT_EQ(Step(), ReturnAction::kHandOver);
}

TEST_F(ReturnTrialTest, APlanIdDoesNotApproveAnotherResultOrAnotherObject) {
  SetApproval("");
  RunTest(kPassed);
  Step();
  SetApproval(input_.restore.status.plan_id);
  const ReturnInput approved = input_;
  Step();
  RunTest(R"({"location":"a/monday","revision":57,"contentHash":"1"})");
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("neither the current status.planID nor"));
  input_ = approved;
  input_.restore.meta.uid = "r2";
  input_.restore.status = {};
  RunTest(kPassed);
  ExpectToWait();
  EXPECT_EQ(phase(), ReturnPhase::kAwaitingApproval);
}

TEST_F(ReturnTrialTest, AReceiptInTheStoreVoidsAnApprovalInAdvance) {
  RunTest(R"({"location":"a/monday","revision":57,"restoredAt":"2026-01-01T00:00:00Z"})");
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("already approved and started at 2026-01-01T00:00:00Z"));
  SetApproval(input_.restore.status.plan_id);
  Step();
  RunTest(R"({"location":"a/monday","revision":57,"restoredAt":"2026-01-01T00:00:00Z"})");
  EXPECT_EQ(Step(), ReturnAction::kHandOver);
}

// Everything is applied from Git, and the restore ran under a release that left no receipt.
TEST_F(ReturnTrialTest, ARestoreThatCameWithABootstrappedClusterNeedsANewApproval) {
  input_.cluster.emplace().spec.bootstrap.emplace().restore.emplace();
  input_.cluster->meta.created = input_.now;
  EXPECT_EQ(Step(), ReturnAction::kMakePod);
  Serve(*input_.cluster, "beef");
  EndPod(kPassed);
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("created together with a cluster"));
}

TEST_F(ReturnTrialTest, AMistypedRestoreDoesNotFollowTheCorrectedOne) {
  RunTest(kNotReached);
  input_.now += std::chrono::hours(1);
  Write(*input_.cluster, api::BranchForRestore(*input_.cluster, {}, input_.now));
  EXPECT_EQ(Step(), ReturnAction::kDeletePod);
  RunTest(kPassed);
  ExpectToWait();
  EXPECT_THAT(message(), HasSubstr("the cluster was restored or recovered while"));
}

TEST_F(ReturnTrialTest, AStoreThatIsUnavailableNeverEndsTheRestore) {
  for (int attempt = 0; attempt < 5; ++attempt) {
    RunTest(R"({"reason":"StoreUnreachable","message":"503"})");
    input_.now += std::chrono::minutes(1);
    EXPECT_EQ(Step(), ReturnAction::kDeletePod);
  }
  RunTest(kPassed);
  EXPECT_EQ(Step(), ReturnAction::kHandOver);
}

TEST_F(ReturnTrialTest, AnAmbiguousSourceEndsItAtOnce) {
  RunTest(R"({"reason":"AmbiguousSource","message":"two timelines have this revision"})");
  EXPECT_EQ(phase(), ReturnPhase::kFailed);
}

TEST_F(ReturnTrialTest, ABackupInAnotherStoreThanTheArchiveIsNamedAsTheCause) {
  input_.cluster->spec.archive = api::ArchiveSpec{{"other"}};
  RunTest(kNotReached);
  EXPECT_THAT(message(), HasSubstr("in EtcdBackupStore s, but the archive is in other"));
}

TEST_F(ReturnTrialTest, AMomentThatTheArchiveDoesNotReachStopsNothing) {
  input_.cluster->spec.archive = api::ArchiveSpec{{"s"}};
  for (int attempt = 0; attempt < 5; ++attempt) {
    EXPECT_EQ(Step(), ReturnAction::kMakePod);
    EndPod(R"({"ok":false,"reason":"BackupNotFound","message":"the archive does not reach it"})");
    EXPECT_EQ(Step(), ReturnAction::kNone);
    EXPECT_THAT(message(), HasSubstr("the archive does not reach it; it is tried again"));
    input_.now += std::chrono::minutes(1);
    EXPECT_EQ(Step(), ReturnAction::kDeletePod);
  }
  EXPECT_EQ(phase(), ReturnPhase::kPending);
}

TEST_F(ReturnTrialTest, ABackupThatIsDamagedTwiceEndsIt) {
  const char* const damaged = R"({"ok":false,"reason":"BackupDamaged","message":"a byte differs"})";
  EXPECT_EQ(Step(), ReturnAction::kMakePod);
  EndPod(damaged);
  EXPECT_EQ(Step(), ReturnAction::kNone);
  input_.now += std::chrono::minutes(1);
  EXPECT_EQ(Step(), ReturnAction::kDeletePod);
  EXPECT_EQ(Step(), ReturnAction::kMakePod);
  EndPod(damaged);
  EXPECT_EQ(Step(), ReturnAction::kDeletePod);
  EXPECT_EQ(phase(), ReturnPhase::kFailed);
  EXPECT_THAT(message(), HasSubstr("nothing was changed"));
  EXPECT_THAT(message(), HasSubstr("a byte differs"));
}

TEST_F(ReturnTrialTest, AnUntestedRestoreNeedsTheIdOfThePlanThatSaysSo) {
  const std::vector<std::function<void()>> obstacles = {
      [&] {
        input_.pod_refused = true;
        input_.pod_problem = "its pod was refused: exceeded quota";
        input_.pod.reset();
        ExpectToWait();
        EXPECT_EQ(phase(), ReturnPhase::kPending) << "the quota may have room again soon";
        input_.now += std::chrono::minutes(6);
      },
      [&] { EndPod(R"({"ok":false,"reason":"DiskFull","message":"exceeded quota"})"); },
      [&] {
        input_.pod->problem = "Unschedulable: exceeded quota";
        input_.now += std::chrono::minutes(6);
      }};
  for (const auto& happen : obstacles) {
    const ReturnInput before = input_;
    EXPECT_EQ(Step(), ReturnAction::kMakePod);
    happen();
    Step();
    ExpectToWait();
    EXPECT_THAT(message(), HasSubstr("because no test restore could run"));
    SetApproval(input_.restore.status.plan_id);
    EXPECT_EQ(Step(), ReturnAction::kHandOver);
    EXPECT_THAT(input_.restore.status.plan, HasSubstr("NO test restore could run"));
    EXPECT_THAT(input_.restore.status.plan, HasSubstr("exceeded quota"));
    input_ = before;
  }
}

TEST_F(ReturnTrialTest, AFailedTestHoldsWhileTheClusterIsDownOrNoPodCanRun) {
  RunTest(kNotReached);
  input_.cluster->status.conditions.clear();
  ExpectToWait();
  input_.now += std::chrono::minutes(1);
  EXPECT_EQ(Step(), ReturnAction::kDeletePod);
  RunTest(kNoDisk);
  ExpectToWait();
  EXPECT_EQ(phase(), ReturnPhase::kPending);
  EXPECT_EQ(input_.restore.status.plan_id, "") << "there is nothing to approve";
}

TEST_F(ReturnTrialTest, OnlyAClusterWithoutAnyDataIsRestoredWithoutIt) {
  input_.cluster->meta.uid = "u";
  input_.cluster->status.conditions.clear();
  EXPECT_EQ(DecideReturn(input_).action, ReturnAction::kMakePod);
  input_.restore.meta.annotations[std::string(api::kAnnotationTotalLoss)] = "u";
  EXPECT_EQ(Step(), ReturnAction::kHandOver);
}

TEST(ReturnRecordTest, AnOrderCountsOnceAndRestoredDataBeginsAboveAllThatClientsKnow) {
  ReturnInput input = Begin();
  std::int64_t floor = 0;
  for (const char* uid : {"r1", "r2", "r3"}) {
    CarryOut(input, uid);
    EXPECT_FALSE(api::BeginIncarnation(*input.cluster, uid).ok());
    HandOver(input, uid);
    EXPECT_FALSE(api::OrderOf(*input.cluster)) << "it was carried out before";
    const api::Incarnation incarnation = api::IncarnationOf(*input.cluster);
    EXPECT_GT(incarnation.floor, 2 * floor);
    floor = incarnation.floor;
    EXPECT_EQ(api::RecordedClusterId(*input.cluster), "") << "the status still has the old id";
    input.cluster->meta.annotations[std::string(api::kAnnotationClusterId)] =
        incarnation.past.back();
    EXPECT_EQ(api::RecordedClusterId(*input.cluster), "") << "an old manifest brought it back";
    Serve(*input.cluster, std::string("id-of-") + uid);
  }
  EXPECT_EQ(api::IncarnationOf(*input.cluster).past,
            (std::vector<std::string>{"cafe", "id-of-r1", "id-of-r2"}));
}

// No backup has been made of it, so nothing tells which revisions its clients know.
TEST(ReturnRecordTest, AClusterThatBeganWithABackupReturnsAboveThat) {
  ReturnInput input = Begin();
  CarryOut(input, "r1");
  const std::int64_t first = api::IncarnationOf(*input.cluster).floor;
  input = Begin();
  input.cluster->spec.bootstrap.emplace().restore.emplace();
  CarryOut(input, "r1");
  EXPECT_GT(api::IncarnationOf(*input.cluster).floor, 2 * first);
}

}  // namespace
}  // namespace quorate::controllers
