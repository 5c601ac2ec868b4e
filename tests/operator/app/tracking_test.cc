// The whole operator keeps its EtcdBackups in step with a store, whose answers the test gives. The
// drills in tests/operator/disasters do the same with the real backup engine.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "backup/contract/backup_owner.h"
#include "foundation/base/json_text.h"
#include "operator/model/history.h"
#include "tests/operator/app/scene.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::MatchesRegex;
namespace contract = backup_contract;
namespace resources = kube::resources;

class TrackingTest : public testing::Test {
 protected:
  void SetUp() override {
    scene_.Apply(1);
    ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(1); })) << scene_.Diagnostics();
    scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
    scene_.nodes.run_job = [this, usual = scene_.nodes.run_job](const Json& pod) {
      const std::string command = kube::Text(pod, "/spec/containers/0/command/2");
      ++commands_[command];
      if (command == "untracked") return std::optional(Answer(pod));
      auto exit = usual(pod);
      if (command != "save") return exit;
      Json report = ParseJson(exit->message);
      report["location"] = Location(kube::Name(pod));
      return std::optional(sim::EtcdWorld::Exit{0, DumpJson(report)});
    };
  }
  std::string Location(const std::string& name) const {
    return "default/a/" + kube::Uid(scene_.Cluster()) + "/20231114T000000Z-7-" + name;
  }
  sim::EtcdWorld::Exit Answer(const Json& pod) const {
    contract::UntrackedBackups answer = stored_;
    std::erase_if(answer.backups, [&](const contract::UntrackedBackup& backup) {
      return pod.dump().find(contract::TrackingIdOf(backup.location)) != std::string::npos;
    });
    return {0, FormatUntrackedReport(answer)};
  }
  void AddSchedule(const std::string& cron) {
    scene_.Put(
        resources::kEtcdBackupSchedules, "nightly",
        {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}, {"schedule", cron}});
  }
  void TakeBackup(const std::string& name) {
    scene_.Put(resources::kEtcdBackups, name,
               {{"clusterRef", {{"name", "a"}}},
                {"storeRef", {{"name", "s"}}},
                {"deletionPolicy", "Delete"}});
    scene_.Pass(10);
    ASSERT_EQ(kube::Text(scene_.Get(resources::kEtcdBackups, name), "/status/phase"), "Completed");
  }
  void DeleteBackup(const std::string& name) {
    scene_.api.Delete(resources::kEtcdBackups, {"default", name});
    scene_.Pass(10);
  }
  void Protect() {
    scene_.ChangeSpec([](Json& spec) { spec["deletionProtection"] = true; });
  }
  std::vector<std::string> Backups() const { return scene_.Names(resources::kEtcdBackups); }

  Scene scene_;
  contract::UntrackedBackups stored_;
  std::map<std::string, int> commands_;  // how often each ran
};

TEST_F(TrackingTest, TheStoreIsAskedOnceADayUntilEveryBackupHasItsObject) {
  for (int i = 0; i < 30; ++i) {
    const std::string name = "nightly-" + std::to_string(i);
    stored_.backups.push_back({Location(name),
                               {name, "nightly", "", false, true},
                               "2023-11-14T00:00:00Z",
                               "abc",
                               "initial",
                               "",
                               7,
                               100,
                               40});
  }
  stored_.unmanaged = 2;
  AddSchedule("0 0 1 1 *");
  scene_.Pass(120);
  EXPECT_EQ(commands_["untracked"], 0);
  scene_.clock().Advance(std::chrono::hours(24));
  scene_.Pass(120);
  EXPECT_EQ(Backups().size(), 30u);
  EXPECT_EQ(kube::Text(scene_.Get(resources::kEtcdBackups, "nightly-0"), "/status/phase"),
            "Completed");
  EXPECT_EQ(commands_["save"], 0);
  EXPECT_EQ(commands_["delete"], 0);
  EXPECT_EQ(kube::Number(scene_.Cluster(), "/status/backup/unmanagedBackups"), 2);
  const int questions = commands_["untracked"];
  scene_.StartOperator();
  scene_.Pass(600);
  EXPECT_EQ(commands_["untracked"], questions);
}

TEST_F(TrackingTest, AProtectedClusterGetsItsObjectBackAndFreesTheName) {
  Protect();
  TakeBackup("b");
  DeleteBackup("b");
  ASSERT_THAT(Backups(), ElementsAre(MatchesRegex("b-.{8}")));
  const std::string record = Backups().front();
  DeleteBackup(record);
  EXPECT_THAT(Backups(), ElementsAre(record));
  EXPECT_EQ(commands_["save"], 1);
  EXPECT_EQ(commands_["delete"], 0);
  scene_.api.Mutate(resources::kEtcdBackups, {"default", record}, [](Json& backup) {
    backup["metadata"]["annotations"]["quorate.dev/expired"] = "true";
  });
  DeleteBackup(record);
  EXPECT_THAT(Backups(), IsEmpty());
  EXPECT_EQ(commands_["delete"], 1);
}

TEST_F(TrackingTest, AClusterOfAnEarlierReleaseHasToOptIn) {
  scene_.api.Mutate(resources::kEtcdClusters, Scene::kRef, [](Json& cluster) {
    cluster["metadata"]["annotations"].erase(model::kAnnotationPosition);
    cluster["status"].erase("history");
  });
  Protect();
  TakeBackup("b");
  DeleteBackup("b");
  EXPECT_EQ(commands_["delete"], 1);
  scene_.ChangeSpec([](Json& spec) { spec["deletion"]["protectBackups"] = true; });
  TakeBackup("c");
  DeleteBackup("c");
  EXPECT_EQ(commands_["delete"], 1);
}

TEST_F(TrackingTest, AChangeToRetainReachesTheStoreEvenIfTheObjectIsDeletedAtOnce) {
  TakeBackup("b");
  scene_.api.Mutate(resources::kEtcdBackups, {"default", "b"},
                    [](Json& backup) { backup["spec"]["deletionPolicy"] = "Retain"; });
  DeleteBackup("b");
  EXPECT_THAT(Backups(), IsEmpty());
  EXPECT_EQ(commands_["keep"], 1);
  EXPECT_EQ(commands_["delete"], 0);
}

TEST_F(TrackingTest, AClusterSaysThatItsBackupsCannotStart) {
  AddSchedule("* * * * *");
  ASSERT_TRUE(scene_.Until([&] { return scene_.Condition("BackupHealthy") == "True"; }));
  scene_.api.Mutate(resources::kEtcdBackupSchedules, {"default", "nightly"},
                    [](Json& schedule) { schedule["spec"]["storeRef"]["name"] = "misspelled"; });
  scene_.Pass(180);
  EXPECT_EQ(kube::Text(scene_.Cluster(), "/status/summary"), "Ready,BackupsFailing");
  EXPECT_THAT(scene_.Cluster()["status"]["conditions"].dump(),
              HasSubstr("cannot start: EtcdBackupStore misspelled does not exist"));
}

TEST_F(TrackingTest, AProtectedClusterSaysThatItsScheduleIsGone) {
  Protect();
  AddSchedule("* * * * *");
  ASSERT_TRUE(scene_.Until([&] { return scene_.Condition("BackupHealthy") == "True"; }));
  scene_.api.Delete(resources::kEtcdBackupSchedules, {"default", "nightly"});
  scene_.Pass(15);
  EXPECT_EQ(kube::Text(scene_.Cluster(), "/status/summary"), "Ready,BackupsFailing");
  EXPECT_THAT(scene_.Cluster()["status"]["conditions"].dump(), HasSubstr("ScheduleDeleted"));
  TakeBackup("b");
  EXPECT_EQ(scene_.Condition("BackupHealthy"), "True");
}

}  // namespace
}  // namespace quorate::op::app
