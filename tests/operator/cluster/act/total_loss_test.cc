// All volumes of a cluster are lost. It is restored from a backup, on approval or by its policy.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "backup/contract/resolution.h"
#include "operator/controllers/restore/restore_controller.h"
#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
namespace resources = kube::resources;

const kube::ObjectRef kLost{"db", "a"};

class TotalLossTest : public testing::Test {
 protected:
  void Begin(const char* policy) {
    cluster_.nodes.run_job = [this](const Json& pod) -> std::optional<sim::EtcdWorld::Exit> {
      if (kube::Text(pod, "/spec/containers/0/command/2") == "resolve") {
        resolver_image_ = kube::Text(pod, "/spec/containers/0/image");
        if (store_hangs_) return std::nullopt;
        return sim::EtcdWorld::Exit{0, backup_contract::FormatResolution(stored_)};
      }
      const Json report = {{"location", kube::Text(pod, "/spec/containers/0/command/3")},
                           {"revision", stored_.points.at(0).revision},
                           {"contentHash", "815"}};
      return sim::EtcdWorld::Exit{0, report.dump()};
    };
    cluster_.ChangeSpec([policy](Json& spec) { spec["repair"]["totalLoss"] = policy; });
    ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
    Json store = kube::MakeObject(resources::kEtcdBackupStores, {"db", "s"});
    store["spec"]["pvc"]["claimName"] = "backups";
    cluster_.api.Put(resources::kEtcdBackupStores, store);
    MakeBackup("monday", 40, true);
    MakeBackup("tuesday", 41, false);
  }
  void MakeBackup(const char* name, int revision, bool verified) {
    Json backup = kube::MakeObject(resources::kEtcdBackups, {"db", name});
    backup["spec"] = {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}};
    cluster_.api.Put(resources::kEtcdBackups, backup);
    const std::string uid = kube::Uid(cluster_.api.Peek(resources::kEtcdClusters, kLost));
    cluster_.api.Mutate(resources::kEtcdBackups, {"db", name}, [&](Json& object) {
      object["status"] = {{"phase", "Completed"},
                          {"revision", revision},
                          {"clusterUID", uid},
                          {"completionTime", kube::FormatTime(cluster_.clock.WallNow())},
                          {"location", std::string("db/a/") + name}};
      if (verified) object["status"]["verification"] = {{"phase", "Passed"}, {"mode", "Restore"}};
    });
    stored_.points.insert(stored_.points.begin(), {std::string("db/a/") + name, "initial", revision,
                                                   kube::FormatTime(cluster_.clock.WallNow())});
    stored_.newest_revision = revision;
    cluster_.clock.Advance(std::chrono::minutes(1));
  }
  void LoseAll() {
    for (const Json& claim : cluster_.api.All(resources::kPersistentVolumeClaims, "db")) {
      if (kube::Annotation(claim, "quorate.dev/retained").empty()) {
        cluster_.nodes.LoseVolume(kube::RefOf(claim));
      }
    }
    for (const std::string& name : cluster_.MemberNames()) {
      cluster_.api.Remove(resources::kPods, {"db", name});
    }
  }
  void Choose(const std::string& source) {
    cluster_.api.Mutate(resources::kEtcdClusters, kLost, [&](Json& object) {
      object["metadata"]["annotations"]["quorate.dev/recover"] = source;
    });
  }
  void Pass(int times) {
    for (int i = 0; i < times; ++i) {
      for (const Json& restore : cluster_.api.All(resources::kEtcdRestores, "db")) {
        static_cast<void>(restores_.Reconcile(kube::RefOf(restore)));
      }
      cluster_.Pass();
      cluster_.clock.Advance(std::chrono::seconds(9));
    }
  }
  std::string Message() { return kube::Text(cluster_.Status(), "/message"); }

  Json Choices() { return cluster_.Status().value("choices", Json::array()); }

  // Returns the name of the EtcdRestore that a restore gets.
  std::string Approve(const Json& choice) {
    cluster_.api.Mutate(resources::kEtcdClusters, kLost, [&](Json& object) {
      object["metadata"]["annotations"]["quorate.dev/approve"] = choice["id"];
    });
    return "a-" + kube::Text(choice, "/id");
  }

  std::string RestoreField(const std::string& name, const char* field) {
    return kube::Text(cluster_.api.Peek(resources::kEtcdRestores, {"db", name}), field);
  }

  void RestoreMonday() {
    Json restore = kube::MakeObject(resources::kEtcdRestores, {"db", "back"});
    restore["metadata"]["annotations"]["quorate.dev/approve"] = "a";
    restore["spec"] =
        Json::parse(R"({"clusterRef": {"name": "a"}, "safetyBackup": {"policy": "Skip"},
                                      "source": {"backupRef": {"name": "monday"}}})");
    cluster_.api.Put(resources::kEtcdRestores, restore);
  }

  backup_contract::Resolution stored_;
  std::string resolver_image_;
  bool store_hangs_ = false;
  OperatedCluster cluster_{1};
  kube::Client client_{cluster_.api, cluster_.clock, {}};
  runtime::EventRecorder events_{client_, cluster_.clock, {}};
  controllers::restore::RestoreController restores_{
      controllers::Context{client_, client_, cluster_.clock, events_}};
};

TEST_F(TotalLossTest, BothSidesOfAForkAreOfferedWithOlderCrds) {
  Begin("Manual");
  for (auto& point : stored_.points) point.side = point.location;
  cluster_.api.SetAdmission([](const kube::Resource& /*resource*/, const Json& object) {
    return kube::Find(object, "/status/choices/0/side")
               ? "a: .status.choices[0].side: field not declared in schema"
               : "";
  });
  LoseAll();
  Pass(70);
  ASSERT_EQ(Choices().size(), 2U) << Message();
  EXPECT_FALSE(Choices()[0].contains("side"));
  EXPECT_THAT(Message(), HasSubstr("two clusters have continued this data"));
  const std::string restore = Approve(Choices()[1]);
  Pass(5);
  EXPECT_EQ(RestoreField(restore, "/spec/source/path"), "db/a/monday");
}

TEST_F(TotalLossTest, TheUserChoosesAmongTheBackups) {
  Begin("Manual");
  LoseAll();
  Pass(70);
  EXPECT_THAT(cluster_.api.All(resources::kEtcdRestores, "db"), IsEmpty());
  ASSERT_EQ(Choices().size(), 2U) << Message();
  EXPECT_EQ(Choices()[0]["path"], "db/a/tuesday");
  EXPECT_EQ(Choices()[1]["discardedRevisions"], 1);
  EXPECT_THAT(kube::Text(Choices()[0], "/description"),
              HasSubstr("(base backup db/a/tuesday). Writes between " + stored_.points[0].time +
                        " and the outage at "));
  for (const Json& member : cluster_.Status().value("members", Json()))
    EXPECT_EQ(member["phase"], "Unhealthy");
  EXPECT_THAT(Message(), HasSubstr("quorate.dev/approve=" + kube::Text(Choices()[0], "/id")));

  cluster_.api.Mutate(resources::kEtcdClusters, kLost, [](Json& object) {
    object["metadata"]["annotations"]["quorate.dev/recover"] = "monday";
  });
  Pass(100);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  EXPECT_EQ(cluster_.etcd.clusters_formed(), 2u);
  const auto restores = cluster_.api.All(resources::kEtcdRestores, "db");
  ASSERT_EQ(restores.size(), 1u);
  EXPECT_EQ(kube::Text(restores[0], "/spec/source/backupRef/name"), "monday");
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
}

// An EtcdRestore's name may have 40 characters. The name that is derived from the cluster's and the
// backup's must fit, also for the long backup names of a schedule with a selector.
TEST_F(TotalLossTest, ABackupWithALongNameCanBeRestored) {
  Begin("Manual");
  const char* longest = "nightly.of-all-clusters-in-production-20261224021500-k3j4h5n6";
  const std::string backup(longest, 57);
  MakeBackup(backup.c_str(), 42, false);
  LoseAll();
  cluster_.api.Mutate(resources::kEtcdClusters, kLost, [&](Json& object) {
    object["metadata"]["annotations"]["quorate.dev/recover"] = backup;
  });
  Pass(100);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  const auto restores = cluster_.api.All(resources::kEtcdRestores, "db");
  ASSERT_EQ(restores.size(), 1u);
  EXPECT_EQ(kube::Text(restores[0], "/spec/source/backupRef/name"), backup);
  EXPECT_EQ(kube::Text(restores[0], "/status/phase"), "Completed");
}

TEST_F(TotalLossTest, WithPolicyAutoTheNewestStateIsTestedAndRestoredOnce) {
  Begin("Auto");
  LoseAll();
  Pass(20);
  EXPECT_THAT(cluster_.api.All(resources::kEtcdRestores, "db"), IsEmpty())
      << "repair.gracePeriod is not over";
  Pass(110);
  ASSERT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  const Json restore = cluster_.api.Peek(resources::kEtcdRestores, {"db", "a-total-loss"});
  EXPECT_EQ(kube::Text(restore, "/status/testRestore/path"), "db/a/tuesday");
  EXPECT_EQ(kube::Text(restore, "/status/phase"), "Completed");

  LoseAll();
  Pass(110);
  EXPECT_EQ(cluster_.etcd.clusters_formed(), 2u) << "the second time the user must decide";
  EXPECT_THAT(Message(), HasSubstr("you to approve"));
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
}

// The undo used to wait in phase Restoring for volumes that did not exist, and blocked all later
// restores.
TEST_F(TotalLossTest, TheRestorePromisesNoUndoAndAnUndoIsRefused) {
  Begin("Auto");
  LoseAll();
  Pass(130);
  ASSERT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  const Json restore = cluster_.api.Peek(resources::kEtcdRestores, {"db", "a-total-loss"});
  for (const char* field : {"/status/plan", "/status/message"}) {
    EXPECT_THAT(kube::Text(restore, field), HasSubstr("cannot be undone"));
    EXPECT_THAT(kube::Text(restore, field), Not(HasSubstr("kept")));
  }

  Json undo = kube::MakeObject(resources::kEtcdRestores, {"db", "undo"});
  undo["metadata"]["annotations"]["quorate.dev/approve"] = "a";
  undo["spec"] = {
      {"clusterRef", {{"name", "a"}}}, {"undo", true}, {"safetyBackup", {{"policy", "Skip"}}}};
  cluster_.api.Put(resources::kEtcdRestores, undo);
  Pass(1);
  undo = cluster_.api.Peek(resources::kEtcdRestores, {"db", "undo"});
  EXPECT_EQ(kube::Text(undo, "/status/phase"), "Failed");
  EXPECT_THAT(kube::Text(undo, "/status/message"), HasSubstr("no usable volume is left"));
  const Json cluster = cluster_.api.Peek(resources::kEtcdClusters, kLost);
  EXPECT_EQ(kube::Annotation(cluster, "quorate.dev/restore"), "");
}

TEST_F(TotalLossTest, TheSameBackupCanBeRestoredASecondTime) {
  Begin("Manual");
  for (const unsigned formed : {2U, 3U}) {
    LoseAll();
    Choose("latest");
    Pass(100);
    EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
    EXPECT_EQ(cluster_.etcd.clusters_formed(), formed) << Message();
  }
}

// One member is left, but it was behind: the archive has writes that it lacks.
class ArchiveAheadTest : public TotalLossTest {
 protected:
  void SetUp() override {
    cluster_.ChangeSpec([](Json& spec) {
      spec["repair"]["quorumLoss"] = "Auto";
      spec["archive"] = {{"storeRef", {{"name", "s"}}}};
    });
    Begin("Manual");
    stored_.points.front().revision = stored_.newest_revision = 1633;
    const std::vector<std::string> names = cluster_.MemberNames();
    for (const std::string& name : {names[0], names[1]}) {
      cluster_.nodes.LoseVolume({"db", name + "-data"});
      cluster_.api.Remove(resources::kPods, {"db", name});
    }
    Pass(130);
  }
  std::string Timelines() {
    return kube::Annotation(cluster_.api.Peek(resources::kEtcdClusters, kLost),
                            "quorate.dev/timelines");
  }
};

TEST_F(ArchiveAheadTest, PolicyAutoWaitsAndTheStatusOffersTheArchive) {
  ASSERT_FALSE(cluster_.IsReady());
  EXPECT_EQ(Choices().at(0)["action"], "Restore");
  EXPECT_FALSE(Choices().at(0).contains("discardedRevisions")) << "the lost members may be ahead";
  const std::string name = Approve(Choices().at(0));
  Pass(100);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  const Json restore = cluster_.api.Peek(resources::kEtcdRestores, {"db", name});
  EXPECT_EQ(kube::Number(restore, "/spec/source/revision"), 1633);
  EXPECT_NE(kube::Text(restore, "/status/testRestore/path"), "") << "it stopped a member";
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
}

TEST_F(ArchiveAheadTest, TheUserMayStillChooseTheSurvivorWhichStartsATimeline) {
  EXPECT_EQ(Timelines(), "");
  Choose(kube::Uid(cluster_.api.Peek(resources::kEtcdClusters, kLost)));
  Pass(100);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  EXPECT_EQ(cluster_.etcd.clusters_formed(), 1u);
  EXPECT_THAT(Timelines(), HasSubstr(R"("cause":"QuorumRecovery")"));
}

TEST_F(ArchiveAheadTest, AnApprovalLapsesWhenItsPlanWouldDiscardMore) {
  Json recovery;
  for (const Json& choice : Choices()) {
    if (choice["action"] == "Recover") recovery = choice;
  }
  ASSERT_GT(kube::Number(recovery, "/discardedRevisions"), 0);
  stored_.points.front().revision = stored_.newest_revision = 1700;
  Pass(10);
  Approve(recovery);
  Pass(20);
  EXPECT_EQ(Timelines(), "");
  EXPECT_EQ(Choices().at(0)["revision"], 1700);
}

TEST_F(TotalLossTest, AStoreThatDoesNotAnswerIsNamedAndAskedAgain) {
  Begin("Auto");
  store_hangs_ = true;
  LoseAll();
  Pass(70);
  EXPECT_THAT(Message(), HasSubstr("EtcdBackupStore s may have newer data"));
  store_hangs_ = false;
  Pass(100);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
}

// Such a restore used to stay in the phase Restoring, and no other backup could be chosen.
TEST_F(TotalLossTest, ARestoreThatMeetsDamageFailsAndTheRestIsOfferedAgain) {
  Begin("Manual");
  cluster_.nodes.run_restore = [this](const Json& pod) -> sim::EtcdWorld::Exit {
    if (kube::Text(pod, "/spec/containers/0/command/3") == "db/a/monday") return {0, "{}"};
    stored_ = {{stored_.points.back()}, 41, {{"BackupDamaged", "a byte differs"}}};
    return {1, R"({"reason":"BackupDamaged","message":"a byte differs"})"};
  };
  LoseAll();
  Pass(20);
  const std::string first = Approve(Choices().at(0));
  Pass(40);
  EXPECT_EQ(RestoreField(first, "/status/phase"), "Failed");
  EXPECT_THAT(RestoreField(first, "/status/message"), HasSubstr("a byte differs"));
  EXPECT_THAT(kube::Text(cluster_.Status(), "/summary"), HasSubstr("Stalled"));
  ASSERT_EQ(Choices().size(), 1U) << Message();
  EXPECT_THAT(kube::Text(Choices()[0], "/warning"), HasSubstr("BackupDamaged"));
  const std::string second = Approve(Choices()[0]);
  Pass(100);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  EXPECT_EQ(RestoreField(second, "/status/phase"), "Completed");
}

TEST_F(TotalLossTest, ARestoreThatKeepsFailingEndsAndTheOldVolumesAreTheFirstChoice) {
  Begin("Manual");
  cluster_.nodes.run_restore = [](const Json&) {
    return sim::EtcdWorld::Exit{1, R"({"reason":"StoreUnreachable","message":"503"})"};
  };
  RestoreMonday();
  Pass(80);
  EXPECT_EQ(RestoreField("back", "/status/phase"), "Restoring");
  Pass(50);
  EXPECT_EQ(RestoreField("back", "/status/phase"), "Failed");
  EXPECT_EQ(Choices().at(0)["action"], "Undo");
  Approve(Choices().at(0));
  Pass(60);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  EXPECT_EQ(cluster_.etcd.clusters_formed(), 1U);
}

TEST_F(TotalLossTest, AnOrderThatIsBlockedLapses) {
  Begin("Manual");
  cluster_.after_look = [](plan::Observed& observed) { observed.restore.problem = "it is gone"; };
  RestoreMonday();
  Pass(20);
  EXPECT_THAT(RestoreField("back", "/status/message"), HasSubstr("the approval has lapsed"));
  cluster_.after_look = {};
  Pass(40);
  EXPECT_EQ(cluster_.etcd.clusters_formed(), 1U);
}

TEST_F(TotalLossTest, ARestoreDoesNotApplyAnUnapprovedUpdate) {
  Begin("Manual");
  cluster_.ChangeSpec([](Json& spec) {
    spec["update"]["policy"] = "Manual";
    spec["resources"]["limits"]["memory"] = "999Gi";
  });
  Pass(2);
  EXPECT_THAT(kube::Text(Choices().at(0), "/description"), HasSubstr("999Gi"));
  RestoreMonday();
  for (int i = 0; i < 100; ++i) {
    Pass(1);
    for (const Json& pod : cluster_.api.All(resources::kPods, "db"))
      ASSERT_THAT(pod["spec"].dump(), Not(HasSubstr("999Gi")));
    if (RestoreField("back", "/status/phase") != "Restoring") continue;
    EXPECT_THAT(RestoreField("back", "/status/message"),
                Not(testing::ContainsRegex("approv|: Restoring")));
  }
  EXPECT_EQ(RestoreField("back", "/status/phase"), "Completed");
  Approve(Choices().at(0));
  Pass(40);
  EXPECT_EQ(kube::Number(cluster_.Status(), "/updatedReplicas"), 3);
}

// Before each pass, the objects lose everything that release 0.3 would not have written.
TEST_F(TotalLossTest, ARestoreFinishesWhicheverStepTheOperatorIsUpgradedAt) {
  Begin("Manual");
  RestoreMonday();
  for (int i = 0; i < 100; ++i) {
    Pass(1);
    cluster_.api.Mutate(resources::kEtcdClusters, kLost, [](Json& object) {
      object["metadata"]["annotations"].erase("quorate.dev/history");
      object["status"].erase("history");
    });
    cluster_.api.Mutate(resources::kEtcdRestores, {"db", "back"}, [](Json& object) {
      for (const char* field : {"approvedPlanID", "planTime", "toTimeline", "failedAttempts"})
        object["status"].erase(field);
    });
  }
  EXPECT_EQ(RestoreField("back", "/status/phase"), "Completed");
  EXPECT_EQ(cluster_.etcd.clusters_formed(), 2U);
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
}

TEST_F(TotalLossTest, TheHistorySurvivesKubectlReplaceAndDamageStallsTheCluster) {
  Begin("Manual");
  RestoreMonday();
  Pass(100);
  const auto annotate = [&](const Json& annotations) {
    cluster_.api.Mutate(resources::kEtcdClusters, kLost,
                        [&](Json& object) { object["metadata"]["annotations"] = annotations; });
    Pass(10);
  };
  const auto saved = [&] { return cluster_.api.Peek(resources::kEtcdClusters, kLost); };
  const std::string timelines = kube::Annotation(saved(), "quorate.dev/timelines");
  ASSERT_NE(timelines, "");
  Json damaged = saved()["metadata"]["annotations"];
  damaged["quorate.dev/former-members"] = "{";
  annotate(damaged);
  EXPECT_THAT(Message(), HasSubstr("quorate.dev/former-members cannot be read"));
  EXPECT_THAT(kube::Text(cluster_.Status(), "/summary"), HasSubstr("Stalled"));
  annotate(Json::object());
  EXPECT_EQ(kube::Annotation(saved(), "quorate.dev/timelines"), timelines);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
}

TEST_F(TotalLossTest, AnOlderImageResolvesItsOwnFolderButDoesNotRankSeveralClusters) {
  cluster_.ChangeSpec([](Json& spec) { spec["version"] = "0.4.0"; });
  Begin("Manual");
  Json again = kube::MakeObject(resources::kEtcdClusters, kLost);
  again["spec"] = cluster_.api.Peek(resources::kEtcdClusters, kLost)["spec"];
  again["spec"]["bootstrap"] = {{"adopt", true}};
  again["spec"]["archive"]["storeRef"]["name"] = "s";
  LoseAll();
  Pass(70);
  EXPECT_THAT(resolver_image_, testing::EndsWith(":0.4.0"));

  cluster_.api.Remove(resources::kEtcdClusters, kLost);
  for (const auto& resource : {resources::kEtcdMembers, resources::kPods}) {
    for (const Json& object : cluster_.api.All(resource, "db"))
      cluster_.api.Remove(resource, kube::RefOf(object));
  }
  cluster_.api.Put(resources::kEtcdClusters, again);
  Pass(20);
  EXPECT_THAT(resolver_image_, Not(testing::EndsWith(":0.4.0"))) << Message();
}

TEST_F(TotalLossTest, UnreachableNodesAreNotATotalLoss) {
  Begin("Auto");
  for (const char* node : {"node-1", "node-2", "node-3"}) cluster_.nodes.StopNode(node);
  Pass(110);
  EXPECT_THAT(cluster_.api.All(resources::kEtcdRestores, "db"), IsEmpty());
  EXPECT_TRUE(Choices().empty());
}

}  // namespace
}  // namespace quorate::op::act
