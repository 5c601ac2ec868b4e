// A cluster that hibernates, is deleted or moves ends its writes first. The pods of the store are
// scripted here; tests/operator/disasters runs the real ones.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "backup/contract/closing.h"
#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::HasSubstr;
namespace resources = kube::resources;

class PlannedStopTest : public testing::Test {
 protected:
  void Begin(const char* version = "0.6.0") {
    cluster_.nodes.run_job = [this](const Json& pod) { return RunJob(pod); };
    Json store = kube::MakeObject(resources::kEtcdBackupStores, {"db", "s"});
    store["spec"]["pvc"]["claimName"] = "backups";
    cluster_.api.Put(resources::kEtcdBackupStores, store);
    Patch({{"version", version}});
    ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  }

  sim::EtcdWorld::Exit RunJob(const Json& pod) {
    if (store_is_down_) return {1, R"({"reason": "StoreUnreachable", "message": "no route"})"};
    const std::string command = kube::Text(pod, "/spec/containers/0/command/2");
    if (command == "resolve") return {0, backup_contract::FormatResolution(source_)};
    if (command == "close" && refuses_closing_) return {1, R"({"reason": "StoreFull"})"};
    if (command == "close") {
      ++closings_;
      handover_.revision = ClosedRevision();
    }
    if (pod.dump().find("--withdraw") != std::string::npos) handover_.withdrawn = true;
    Json report = Json::parse(backup_contract::FormatHandoverState(handover_));
    if (probes_) report["probes"] = *probes_;
    return {0, report.dump()};
  }

  void Patch(const Json& patch) {
    cluster_.ChangeSpec([&](Json& spec) { spec.merge_patch(patch); });
  }
  void Pass(int times) {
    for (int i = 0; i < times; ++i) cluster_.Pass();
  }
  testing::AssertionResult Until(const std::function<bool()>& condition) {
    for (int i = 0; i < 200 && !condition(); ++i) cluster_.Pass();
    return testing::AssertionResult(condition()) << cluster_.Trouble();
  }
  testing::AssertionResult Reaches(const std::string& phase) {
    return Until([&] { return Field("/phase") == phase; });
  }
  std::string Field(const char* pointer) { return kube::Text(cluster_.Status(), pointer); }
  std::int64_t ClosedRevision() { return kube::Number(cluster_.Status(), "/closedRevision"); }

  // As the pod of a final backup does it.
  void RunBackup(const std::string& name, const char* phase, const char* reason) {
    ASSERT_TRUE(Until([&] {
      return !cluster_.api.Peek(resources::kEtcdBackups, {"db", name}).is_null();
    }));
    cluster_.etcd.set_closed(true);
    cluster_.api.Mutate(resources::kEtcdBackups, {"db", name}, [&](Json& backup) {
      backup["status"] = {{"phase", phase},
                          {"reason", reason},
                          {"revision", cluster_.etcd.revision()},
                          {"location", "db/a/uid/" + name}};
    });
  }

  void HandOver() {
    Patch(Json::parse(R"({"handover": {"name": "spring", "storeRef": {"name": "s"}}})"));
    RunBackup("a-handover", "Completed", "Completed");
    ASSERT_TRUE(
        Until([&] { return kube::Flag(cluster_.Status(), "/history/position/closing/stored"); }));
    ASSERT_TRUE(Reaches("Hibernated"));
  }

  void Recreate(const char* bootstrap) {
    cluster_.api.Delete(resources::kEtcdClusters, ref_);
    ASSERT_TRUE(Until([&] { return cluster_.api.Peek(resources::kEtcdClusters, ref_).is_null(); }));
    cluster_.CreateAgain(Json::parse(bootstrap));
    Patch({{"version", "0.6.0"}});
  }

  testing::AssertionResult Offers(const std::string& action) {
    return Until([&] { return Field("/choices/0/action") == action; });
  }
  void Approve() {
    const std::string id = Field("/choices/0/id");
    cluster_.api.Mutate(resources::kEtcdClusters, ref_, [&](Json& object) {
      object["metadata"]["annotations"]["quorate.dev/approve"] = id;
    });
  }

  void RecreateWithSource(bool has_stopped) {
    source_.newest = backup_contract::MakePosition({}, "initial", "cafe", 386);
    source_.newest_revision = 386;
    source_.has_stopped = has_stopped;
    source_.points = {
        {"old/a/uid/b", "initial", 386, "2026-01-01T00:00:00Z", false, "", source_.newest}};
    Recreate(R"({"adopt": true,
                 "restore": {"storeRef": {"name": "s"}, "path": "old/a", "newest": true}})");
  }

  const kube::ObjectRef ref_{"db", "a"};
  OperatedCluster cluster_{1};
  backup_contract::HandoverState handover_;
  backup_contract::Resolution source_;
  std::optional<std::vector<std::string>> probes_;  // nullopt: as quoratectl 0.6 reports
  bool store_is_down_ = false;
  bool refuses_closing_ = false;
  int closings_ = 0;
};

TEST_F(PlannedStopTest, HibernationEndsWritesBeforeAnyPodStopsAndWakingAllowsThem) {
  Begin();
  cluster_.before_step = [&](const plan::Step& step) {
    EXPECT_TRUE(cluster_.etcd.closed() || !std::holds_alternative<plan::DeletePod>(step));
  };
  Patch({{"replicas", 0}});
  ASSERT_TRUE(Reaches("Hibernated"));
  EXPECT_EQ(ClosedRevision(), cluster_.etcd.revision());
  Patch({{"replicas", 3}});
  ASSERT_TRUE(Reaches("Ready"));
  EXPECT_FALSE(cluster_.etcd.closed());
  EXPECT_EQ(ClosedRevision(), 0);
  for (const Json& claim : cluster_.api.All(resources::kPersistentVolumeClaims, "db"))
    EXPECT_THAT(claim.dump(), testing::Not(HasSubstr("closing")));
}

TEST_F(PlannedStopTest, OlderMembersStopUnclosedAndTheStatusSaysSo) {
  Begin("0.5.0");
  Patch({{"replicas", 0}});
  ASSERT_TRUE(Reaches("Hibernated"));
  EXPECT_FALSE(cluster_.etcd.closed());
  EXPECT_THAT(Field("/message"), HasSubstr("backups may lack the last writes"));
}

TEST_F(PlannedStopTest, AnOlderClusterWakesReadOnlyForItsFinalBackup) {
  Begin("0.5.0");
  Patch({{"replicas", 0}});
  ASSERT_TRUE(Reaches("Hibernated"));
  Patch(Json::parse(R"({"deletion": {"backupStoreRef": {"name": "s"}}})"));
  cluster_.api.Delete(resources::kEtcdClusters, ref_);
  ASSERT_TRUE(Until([&] { return cluster_.MemberNames().size() == 3; }));
  for (const std::string& name : cluster_.MemberNames()) {
    EXPECT_THAT(cluster_.Pod(name).dump(), HasSubstr("QUORATE_READ_ONLY"));
    EXPECT_NE(kube::Label(cluster_.Pod(name), "quorate.dev/role"), "voter");
  }
}

TEST_F(PlannedStopTest, AnArchiveStoreThatIsDownDoesNotPreventHibernation) {
  Begin();
  store_is_down_ = true;
  Patch(Json::parse(R"({"replicas": 0, "archive": {"storeRef": {"name": "s"}}})"));
  ASSERT_TRUE(Reaches("Hibernated"));
  EXPECT_THAT(Field("/message"), HasSubstr("EtcdBackupStore s may lack the last writes: no route"));
}

TEST_F(PlannedStopTest, AFailedAttemptOfTheFinalBackupReopensTheCluster) {
  Begin();
  Patch(Json::parse(R"({"replicas": 0, "deletion": {"backupStoreRef": {"name": "s"}}})"));
  Pass(10);
  EXPECT_FALSE(cluster_.etcd.closed());
  RunBackup("a-sleep", "Running", "Running");
  Pass(10);
  EXPECT_TRUE(cluster_.etcd.closed());
  RunBackup("a-sleep", "Running", "StoreUnreachable");
  Pass(2);
  EXPECT_FALSE(cluster_.etcd.closed());
  RunBackup("a-sleep", "Completed", "Completed");
  ASSERT_TRUE(Reaches("Hibernated"));
  EXPECT_EQ(closings_, 1);
}

TEST_F(PlannedStopTest, ABackupIsNotFinalIfWritesFollowedIt) {
  Begin();
  Patch(Json::parse(R"({"deletion": {"backupStoreRef": {"name": "s"}}})"));
  cluster_.api.Delete(resources::kEtcdClusters, ref_);
  RunBackup("a-last", "Completed", "Completed");
  cluster_.etcd.set_closed(false);
  Pass(10);
  EXPECT_EQ(cluster_.MemberNames().size(), 3U);
  RunBackup("a-last-2", "Completed", "Completed");
  EXPECT_TRUE(Until([&] { return cluster_.api.Peek(resources::kEtcdClusters, ref_).is_null(); }));
}

TEST_F(PlannedStopTest, AnApprovalToReopenLapsesIfTheTargetTakesTheDataFirst) {
  Begin();
  HandOver();
  Patch({{"handover", nullptr}});
  ASSERT_TRUE(Offers("Reopen"));
  EXPECT_EQ(Field("/choices/0/risks/0"), "");
  handover_.receipts = {{"shop/a/uid", "2026-01-01T00:00:00Z"}};
  Approve();
  Pass(60);
  EXPECT_EQ(Field("/choices/0/risks/0"), "TwoWriters");
  EXPECT_THAT(Field("/choices/0/warning"), HasSubstr("shop/a/uid"));
  EXPECT_THAT(cluster_.MemberNames(), testing::IsEmpty());
  Approve();
  ASSERT_TRUE(Reaches("Ready"));
  EXPECT_FALSE(cluster_.etcd.closed());
}

// An expiry rule had deleted the offer and the receipt, and Reopen had no warning.
TEST_F(PlannedStopTest, ASourceThatCannotFindItsOfferWarnsOfTwoWriters) {
  Begin();
  HandOver();
  Patch({{"handover", nullptr}});
  ASSERT_TRUE(Offers("Reopen"));
  handover_ = {};
  Approve();
  Pass(60);
  EXPECT_EQ(Field("/choices/0/risks/0"), "TwoWriters");
  EXPECT_THAT(Field("/choices/0/warning"), HasSubstr("no longer has the offer"));
  EXPECT_THAT(cluster_.MemberNames(), testing::IsEmpty());
  Approve();
  EXPECT_TRUE(Reaches("Ready"));
}

// The bucket was replicated only to the target, so its receipt never reached the source.
TEST_F(PlannedStopTest, ASourceThatHasSeenNoWriteOfATargetWarnsOfTwoWriters) {
  Begin();
  HandOver();
  probes_ = {{"source"}};
  Patch({{"handover", nullptr}});
  ASSERT_TRUE(Offers("Reopen"));
  EXPECT_EQ(Field("/choices/0/risks/0"), "TwoWriters");
  probes_->emplace_back("target");
  Pass(60);
  EXPECT_EQ(Field("/choices/0/risks/0"), "");
}

TEST_F(PlannedStopTest, AnAbortBeforeTheOfferIsStoredHasNoWarning) {
  Begin();
  refuses_closing_ = true;
  probes_.emplace();
  Patch(Json::parse(R"({"handover": {"name": "spring", "storeRef": {"name": "s"}}})"));
  RunBackup("a-handover", "Completed", "Completed");
  ASSERT_TRUE(Until([&] { return cluster_.MemberNames().empty(); }));
  Patch({{"handover", nullptr}});
  ASSERT_TRUE(Offers("Reopen"));
  EXPECT_EQ(Field("/choices/0/risks/0"), "");
  // If the offer is stored after all, the earlier answer does not mean that it has been deleted.
  refuses_closing_ = false;
  probes_ = {{"target"}};
  for (int i = 0; i < 60; ++i) {
    cluster_.Pass();
    ASSERT_EQ(Field("/choices/0/risks/0"), "");
  }
  EXPECT_EQ(closings_, 1);
  Approve();
  EXPECT_TRUE(Reaches("Ready"));
}

TEST_F(PlannedStopTest, AClusterThatIsCreatedOnHandedOverVolumesStaysStopped) {
  Begin();
  HandOver();
  Recreate(R"({"adopt": true})");
  ASSERT_TRUE(Offers("Reopen"));
  EXPECT_TRUE(cluster_.etcd.closed());
  EXPECT_FALSE(handover_.withdrawn);
  Approve();
  ASSERT_TRUE(Reaches("Ready"));
  EXPECT_TRUE(handover_.withdrawn);
  EXPECT_FALSE(cluster_.etcd.closed());
}

TEST_F(PlannedStopTest, TheBackupOfAHandoverCountsAsTheFinalBackup) {
  Begin();
  Patch(Json::parse(R"({"deletion": {"backupStoreRef": {"name": "s"}},
                        "storage": {"reclaim": {"onDelete": "Delete"}}})"));
  HandOver();
  cluster_.api.Delete(resources::kEtcdClusters, ref_);
  ASSERT_TRUE(Until([&] { return cluster_.api.Peek(resources::kEtcdClusters, ref_).is_null(); }));
  Pass(5);
  EXPECT_TRUE(cluster_.api.Peek(resources::kEtcdBackups, {"db", "a-last"}).is_null());
  EXPECT_THAT(cluster_.api.All(resources::kPersistentVolumeClaims, "db"), testing::IsEmpty());
}

TEST_F(PlannedStopTest, LeftoverVolumesDoNotWinOverASourceThatHasStopped) {
  Begin();
  RecreateWithSource(/*has_stopped=*/true);
  ASSERT_TRUE(Offers("Restore"));
  EXPECT_EQ(Field("/choices/0/risks/0"), "NewerCopy");
  EXPECT_EQ(Field("/choices/1/action"), "Adopt");
  EXPECT_THAT(Field("/choices/1/warning"), HasSubstr("386"));
}

TEST_F(PlannedStopTest, AClusterThatAnOlderReleaseRebuiltResumesOnItsVolumes) {
  Begin();
  cluster_.api.Mutate(resources::kEtcdClusters, ref_, [](Json& object) {
    object["metadata"]["annotations"]["quorate.dev/timelines"] =
        R"([{"id": "t1", "parent": "initial", "cause": "Restore", "start": "2026-01-01T00:00:00Z",
             "source": "old/a/uid/b", "sourceTimeline": "initial", "branchRevision": 386,
             "startRevision": 2}])";
  });
  Pass(5);
  RecreateWithSource(/*has_stopped=*/true);
  ASSERT_TRUE(Reaches("Ready"));
  EXPECT_EQ(Field("/history/timelines/0/id"), "t1");
}

TEST_F(PlannedStopTest, ASourceThatWasDeletedBeforeItsOfferMakesItWhenItIsCreatedAgain) {
  Begin();
  store_is_down_ = true;
  Patch(Json::parse(R"({"handover": {"name": "spring", "storeRef": {"name": "s"}}})"));
  RunBackup("a-handover", "Completed", "Completed");
  ASSERT_TRUE(Until([&] { return ClosedRevision() != 0; }));
  Recreate(R"({"adopt": true})");
  store_is_down_ = false;
  EXPECT_TRUE(Until([&] { return closings_ > 0; }));
}

TEST_F(PlannedStopTest, ACopyWhoseSourceStillRunsResumesOnItsVolumes) {
  Begin();
  const std::string id = Field("/clusterID");
  RecreateWithSource(/*has_stopped=*/false);
  ASSERT_TRUE(Reaches("Adopting"));
  ASSERT_TRUE(Reaches("Ready"));
  EXPECT_EQ(Field("/clusterID"), id);
  EXPECT_FALSE(cluster_.etcd.closed());
}

TEST_F(PlannedStopTest, ASourceThatHasJustStoppedWithoutAClosingIsNotTakenForRunning) {
  Begin();
  source_.archive_end = "386";
  source_.copies = {{"old/a/uid", backup_contract::MakePosition({}, "initial", "cafe", 386), true}};
  RecreateWithSource(/*has_stopped=*/false);
  Pass(100);
  EXPECT_NE(Field("/phase"), "Ready");
  EXPECT_EQ(Field("/choices/0/action"), "");
  cluster_.clock.Advance(backup_contract::kArchiverSilenceMax);
  EXPECT_TRUE(Offers("Restore"));
}

TEST_F(PlannedStopTest, AStoreThatIsDeletedWithItsClusterStillGetsTheClosing) {
  Begin();
  Patch(Json::parse(R"({"archive": {"storeRef": {"name": "s"}}})"));
  cluster_.api.Delete(resources::kEtcdBackupStores, {"db", "s"});
  Pass(1);
  Recreate(R"({"adopt": true})");
  EXPECT_EQ(closings_, 1);
}

TEST_F(PlannedStopTest, CurrentVolumesResumeWhileTheirOwnStoreIsDown) {
  Begin();
  store_is_down_ = true;
  Recreate(R"({"adopt": true,
               "restore": {"storeRef": {"name": "s"}, "path": "db/a", "newest": true}})");
  EXPECT_TRUE(Reaches("Ready"));
}

TEST_F(PlannedStopTest, TheTargetOfAMoveAsksBeforeItIgnoresVolumesWithOtherWrites) {
  Begin();
  Recreate(R"({"adopt": true, "handover": "spring",
               "restore": {"storeRef": {"name": "s"}, "path": "old/a", "newest": true}})");
  ASSERT_TRUE(Offers("Restore"));
  EXPECT_EQ(cluster_.Status()["choices"].size(), 1U);
  Approve();
  ASSERT_TRUE(Until([&] { return !cluster_.MemberNames().empty(); }));
  EXPECT_THAT(cluster_.Pod(cluster_.MemberNames().front()).dump(), HasSubstr("QUORATE_HANDOVER"));
}

}  // namespace
}  // namespace quorate::op::act
