// All volumes of a cluster are lost. It is restored from a backup, on approval or by its policy.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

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

  OperatedCluster cluster_{1};
  kube::Client client_{cluster_.api, cluster_.clock, {}};
  runtime::EventRecorder events_{client_, cluster_.clock, {}};
  controllers::restore::RestoreController restores_{client_, client_, cluster_.clock, events_};
};

TEST_F(TotalLossTest, TheUserChoosesAmongTheBackups) {
  Begin("Manual");
  LoseAll();
  Pass(70);
  EXPECT_THAT(cluster_.api.All(resources::kEtcdRestores, "db"), IsEmpty());
  EXPECT_THAT(Message(), HasSubstr("tuesday from "));
  EXPECT_THAT(Message(), HasSubstr("revision 40, verified"));
  EXPECT_THAT(Message(), HasSubstr("kubectl -n db annotate --overwrite etcdcluster a "
                                   "quorate.dev/recover=tuesday"));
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

TEST_F(TotalLossTest, WithPolicyAutoTheNewestVerifiedBackupIsRestoredOnce) {
  Begin("Auto");
  LoseAll();
  Pass(20);
  EXPECT_THAT(cluster_.api.All(resources::kEtcdRestores, "db"), IsEmpty())
      << "repair.gracePeriod is not over";
  Pass(110);
  ASSERT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  const Json restore = cluster_.api.Peek(resources::kEtcdRestores, {"db", "a-total-loss"});
  EXPECT_EQ(kube::Text(restore, "/spec/source/backupRef/name"), "monday");
  EXPECT_EQ(kube::Text(restore, "/status/phase"), "Completed");

  LoseAll();
  Pass(110);
  EXPECT_EQ(cluster_.etcd.clusters_formed(), 2u) << "the second time the user must decide";
  EXPECT_THAT(Message(), HasSubstr("you to choose a backup"));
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
    cluster_.nodes.run_job = [](const Json&) -> std::optional<sim::EtcdWorld::Exit> {
      return sim::EtcdWorld::Exit{
          0, R"({"location":"db/a/monday","revision":1633,"contentHash":"815"})"};
    };
    cluster_.ChangeSpec([](Json& spec) {
      spec["repair"]["quorumLoss"] = "Auto";
      spec["archive"] = {{"storeRef", {{"name", "s"}}}};
    });
    const std::string first = kube::FormatTime(cluster_.clock.WallNow());
    Begin("Manual");
    cluster_.api.Mutate(resources::kEtcdClusters, kLost, [&](Json& object) {
      object["status"]["backup"] = {
          {"firstRecoverableTime", first},
          {"latestRecoverableTime", kube::FormatTime(cluster_.clock.WallNow())},
          {"archivedRevision", 1633}};
    });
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
  EXPECT_THAT(Message(), HasSubstr("A restore loses the least: the backups reach revision 1633"));
  EXPECT_THAT(Message(), HasSubstr("quorate.dev/recover=tuesday"));
  Choose("tuesday");
  Pass(100);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  const Json restore = cluster_.api.Peek(resources::kEtcdRestores, {"db", "a-from-tuesday"});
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

TEST_F(TotalLossTest, UnreachableNodesAreNotATotalLoss) {
  Begin("Auto");
  for (const char* node : {"node-1", "node-2", "node-3"}) cluster_.nodes.StopNode(node);
  Pass(110);
  EXPECT_THAT(cluster_.api.All(resources::kEtcdRestores, "db"), IsEmpty());
  EXPECT_THAT(Message(), Not(HasSubstr("choose a backup")));
}

}  // namespace
}  // namespace quorate::op::act
