// A spec change is rolled out as the update policy requires: on approval, in a maintenance window,
// after a backup, with a canary.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using std::chrono::hours;
using std::chrono::minutes;
using ::testing::HasSubstr;
namespace resources = kube::resources;

class UpdateTest : public testing::Test {
 protected:
  void Begin(const Json& more) {
    cluster_.ChangeSpec([&](Json& spec) { spec.update(more); });
    ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  }
  void LogMore() {
    cluster_.ChangeSpec([](Json& spec) { spec["config"]["logLevel"] = "Debug"; });
  }
  void Pass(int times) {
    for (int i = 0; i < times; ++i) cluster_.Pass();
  }
  // How many members' servers were started with this text in their pod.
  std::ptrdiff_t MembersWith(const std::string& text) {
    const auto names = cluster_.MemberNames();
    return std::ranges::count_if(names, [&](const std::string& name) {
      return cluster_.Pod(name)["spec"].dump().find(text) != std::string::npos;
    });
  }
  bool Until(const std::function<bool()>& condition, int passes = 300) {
    for (int i = 0; i < passes && !condition(); ++i) cluster_.Pass();
    return condition();
  }
  std::string Message() { return kube::Text(cluster_.Status(), "/message"); }
  std::string ConditionText(const std::string& type) {
    const Json status = cluster_.Status();
    for (const Json& condition : status.at("conditions")) {
      if (condition["type"] == type) return kube::Text(condition, "/message");
    }
    return "";
  }
  // Runs the command that the status names.
  void Approve() {
    const std::string command = kube::Text(cluster_.Status(), "/plan/waitingFor");
    ASSERT_EQ(kube::Text(cluster_.Status(), "/plan/waitReason"), "UpdateApproval") << command;
    cluster_.api.Mutate(resources::kEtcdClusters, {"db", "a"}, [&](Json& object) {
      object["metadata"]["annotations"]["quorate.dev/update"] =
          command.substr(command.rfind('=') + 1);
    });
  }
  std::vector<Json> Backups() { return cluster_.api.All(resources::kEtcdBackups, "db"); }
  // Finishes the pending backup.
  void EndBackup(const char* phase, const char* message) {
    for (const Json& backup : Backups()) {
      if (kube::Text(backup, "/status/phase") == "Completed") continue;
      cluster_.api.Mutate(resources::kEtcdBackups, kube::RefOf(backup), [&](Json& object) {
        object["status"] = {{"phase", phase}, {"message", message}};
      });
    }
  }

  OperatedCluster cluster_{1};
};

TEST_F(UpdateTest, WithPolicyManualMembersWaitForTheCommandThatTheStatusNames) {
  Begin({{"update", {{"policy", "Manual"}}}});
  LogMore();
  Pass(60);
  EXPECT_EQ(MembersWith("--log-level=debug"), 0);
  EXPECT_TRUE(cluster_.IsReady()) << "nothing is under way";
  const std::string command =
      "kubectl quorate -n db approve a, or annotate it with quorate.dev/approve=";
  EXPECT_THAT(kube::Text(cluster_.Status(), "/plan/waitingFor"), HasSubstr(command));
  const std::string told = ConditionText("UpdateWaits");
  ASSERT_THAT(told, HasSubstr(command));

  cluster_.api.Delete(resources::kPods, {"db", cluster_.MemberNames()[0]});
  Pass(60);
  ASSERT_TRUE(cluster_.IsReady()) << "a repair does not wait\n" << cluster_.Trouble();
  EXPECT_EQ(MembersWith("--log-level=debug"), 0) << "and applies no update";

  cluster_.api.Mutate(resources::kEtcdClusters, {"db", "a"}, [&](Json& object) {
    object["metadata"]["annotations"]["quorate.dev/approve"] =
        told.substr(told.find(command) + command.size());
  });
  EXPECT_TRUE(Until([&] { return MembersWith("--log-level=debug") == 3; })) << cluster_.Trouble();
  ASSERT_TRUE(cluster_.Converge());
  EXPECT_EQ(ConditionText("UpdateWaits"), "");
}

TEST_F(UpdateTest, AnApprovalDoesNotComeBackAfterAnEditAndItsRevert) {
  Begin({{"update", {{"policy", "Manual"}}},
         {"maintenance",
          {{"windows", Json::array({{{"schedule", "0 3 * * *"}, {"duration", "1h"}}})}}}});
  LogMore();
  Approve();
  Pass(2);
  ASSERT_THAT(Message(), HasSubstr("a maintenance window"));
  cluster_.ChangeSpec([](Json& spec) { spec["config"]["logLevel"] = "Warn"; });
  LogMore();
  cluster_.clock.Advance(hours(5));
  Pass(30);
  EXPECT_EQ(MembersWith("--log-level=debug"), 0);
  Approve();
  EXPECT_TRUE(Until([&] { return MembersWith("--log-level=debug") == 3; })) << cluster_.Trouble();
}

TEST_F(UpdateTest, AnUnapprovedUpdateIsComparedWithTheSpecThatASingleMemberRuns) {
  Begin({{"replicas", 1}, {"update", {{"policy", "Manual"}}}});
  const auto served = [&] { return kube::Text(cluster_.Status(), "/update/servedSpec"); };
  const std::string first = served();
  LogMore();
  Approve();
  Pass(30);
  ASSERT_EQ(MembersWith("--log-level=debug"), 1);
  EXPECT_EQ(served(), first) << "the update can still be rolled back";
  cluster_.ChangeSpec([](Json& spec) { spec["version"] = "0.1.1"; });
  EXPECT_THAT(served(), HasSubstr("Debug"));
  Pass(1);
  EXPECT_THAT(kube::Text(cluster_.Status(), "/choices/0/description"),
              testing::EndsWith(R"(It changes version from "0.1.0" to "0.1.1".)"));
}

TEST_F(UpdateTest, DeletedPodsKeepTheirSpecsInTheMiddleOfAnUpdate) {
  Begin({{"update", {{"canary", "2h"}}}});
  cluster_.ChangeSpec([](Json& spec) { spec["version"] = "0.1.1"; });
  ASSERT_TRUE(Until([&] { return Message().find("the canary") != std::string::npos; }));
  // The canary's spec is now neither the served one nor the current one.
  cluster_.ChangeSpec([](Json& spec) {
    spec["version"] = "0.1.2";
    spec["update"]["policy"] = "Manual";
  });
  for (const std::string& name : cluster_.MemberNames()) {
    cluster_.api.Delete(resources::kPods, {"db", name});
  }
  Pass(40);
  ASSERT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  EXPECT_EQ(MembersWith("quorate:0.1.0"), 2);
  EXPECT_EQ(MembersWith("quorate:0.1.1"), 1);
}

TEST_F(UpdateTest, NewMembersAndThoseOfAnOlderOperatorGetTheServedSpec) {
  Begin({{"update", {{"policy", "Manual"}}}});
  const auto names = cluster_.MemberNames();
  for (const std::string& name : names) {
    cluster_.api.Mutate(resources::kEtcdMembers, {"db", name},
                        [](Json& member) { member["metadata"].erase("annotations"); });
  }
  LogMore();
  cluster_.api.Delete(resources::kPods, {"db", names[0]});
  cluster_.api.Delete(resources::kPersistentVolumeClaims, {"db", names[1] + "-data"});
  cluster_.ChangeSpec([](Json& spec) { spec["replicas"] = 4; });
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  EXPECT_THAT(cluster_.MemberNames(), testing::Not(testing::Contains(names[1])));
  EXPECT_EQ(MembersWith("--log-level=debug"), 0);
}

TEST_F(UpdateTest, AMemberWhoseOwnSpecIsRefusedGetsTheCurrentOneUnlessThatEndsSoon) {
  Begin({{"update", {{"policy", "Manual"}}}});
  LogMore();
  const std::string name = cluster_.MemberNames()[0];
  cluster_.api.SetAdmission([](const kube::Resource& resource, const Json& pod) {
    const bool is_new = resource == resources::kPods && kube::ResourceVersion(pod).empty();
    return is_new && pod.dump().find("--log-level=debug") == std::string::npos ? "a policy" : "";
  });
  cluster_.api.Delete(resources::kPods, {"db", name});
  Pass(10);
  EXPECT_TRUE(cluster_.Pod(name).is_null());
  Pass(20);
  EXPECT_TRUE(cluster_.IsReady()) << cluster_.Trouble();
  EXPECT_EQ(MembersWith("--log-level=debug"), 1);
}

TEST_F(UpdateTest, AnotherStorageClassWaitsForApprovalAndOneBackup) {
  Begin({{"update", {{"policy", "Manual"}, {"backupStoreRef", {{"name", "s3"}}}}}});
  const auto before = cluster_.MemberNames();
  cluster_.ChangeSpec([](Json& spec) { spec["storage"]["storageClassName"] = "fast"; });
  Pass(10);
  EXPECT_THAT(ConditionText("UpdateWaits"), HasSubstr("Volume update: 0 of 3 volumes updated"));
  EXPECT_TRUE(Backups().empty());
  Approve();
  Pass(10);
  EXPECT_EQ(cluster_.MemberNames(), before);
  ASSERT_EQ(Backups().size(), 1u) << cluster_.Trouble();
  EndBackup("Completed", "");
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  EXPECT_THAT(cluster_.MemberNames(), testing::Each(testing::Not(testing::AnyOfArray(before))));
  EXPECT_EQ(Backups().size(), 1u);
}

TEST_F(UpdateTest, ABackupThatNeverStartedIsDeletedWhenTheUpdateNoLongerAsksForIt) {
  Begin({{"update", {{"backupStoreRef", {{"name", "missing"}}}}}});
  cluster_.ChangeSpec([](Json& spec) { spec["version"] = "0.1.1"; });
  Pass(20);
  ASSERT_EQ(Backups().size(), 1u) << cluster_.Trouble();
  cluster_.ChangeSpec([](Json& spec) { spec["update"].erase("backupStoreRef"); });
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  EXPECT_EQ(MembersWith("quorate:0.1.1"), 3);
  EXPECT_TRUE(Backups().empty());
}

// The simulated day begins at 22:13 UTC.
TEST_F(UpdateTest, MembersAreRestartedInAMaintenanceWindow) {
  Begin({{"maintenance",
          {{"windows", Json::array({{{"schedule", "0 3 * * *"}, {"duration", "1h"}}})}}}});
  LogMore();
  Pass(60);
  EXPECT_EQ(MembersWith("--log-level=debug"), 0);
  EXPECT_THAT(Message(), HasSubstr("the next one opens at 2023-11-15T03:00:00Z"));
  cluster_.clock.Advance(hours(5));
  EXPECT_TRUE(Until([&] { return MembersWith("--log-level=debug") == 3; })) << cluster_.Trouble();
}

TEST_F(UpdateTest, AnInvalidWindowIsReported) {
  Begin({{"maintenance", {{"windows", Json::array({{{"schedule", "0 25 * * *"}}})}}}});
  EXPECT_THAT(ConditionText("MaintenanceWindowsInvalid"), HasSubstr("0 25 * * *"));
  LogMore();
  Pass(60);
  EXPECT_EQ(MembersWith("--log-level=debug"), 0);
  EXPECT_THAT(Message(), HasSubstr("none will ever open"));
}

TEST_F(UpdateTest, TheFirstUpdatedMemberIsWatchedBeforeTheOthersFollow) {
  Begin({{"update", {{"canary", "30m"}}}});
  LogMore();
  ASSERT_TRUE(Until([&] { return MembersWith("--log-level=debug") == 1; }));
  Pass(60);
  EXPECT_EQ(MembersWith("--log-level=debug"), 1);
  EXPECT_THAT(Message(), HasSubstr("the canary to stay ready until 2023-11-14T22:4"));
  cluster_.clock.Advance(minutes(30));
  EXPECT_TRUE(Until([&] { return MembersWith("--log-level=debug") == 3; }, 200))
      << "the others are not watched\n"
      << cluster_.Trouble();
}

// The first updated member fails. Reverting the spec must not wait for the next window or for an
// approval.
TEST_F(UpdateTest, ARevertedChangeWaitsForNothing) {
  Begin({{"update", {{"canary", "2h"}}},
         {"maintenance",
          {{"windows", Json::array({{{"schedule", "0 22 * * *"}, {"duration", "1h"}}})}}}});
  LogMore();
  ASSERT_TRUE(Until([&] { return MembersWith("--log-level=debug") == 1; })) << cluster_.Trouble();
  ASSERT_TRUE(Until([&] { return Message().find("the canary") != std::string::npos; }));
  cluster_.clock.Advance(hours(1));
  cluster_.ChangeSpec([](Json& spec) {
    spec["config"].erase("logLevel");
    spec["update"]["policy"] = "Manual";
  });
  EXPECT_TRUE(Until([&] { return MembersWith("--log-level=debug") == 0; })) << cluster_.Trouble();
  EXPECT_TRUE(cluster_.Converge()) << cluster_.Trouble();
}

TEST_F(UpdateTest, ABackupIsTakenBeforeAVersionChange) {
  Begin({{"update", {{"backupStoreRef", {{"name", "s3"}}}}}});
  LogMore();
  ASSERT_TRUE(Until([&] { return MembersWith("--log-level=debug") == 3; }));
  ASSERT_TRUE(cluster_.Converge());
  EXPECT_TRUE(Backups().empty()) << "another setting needs none";

  const auto ask_for = [&](const char* version) {
    cluster_.ChangeSpec([&](Json& spec) { spec["version"] = version; });
    Pass(20);
  };
  ask_for("0.2.0");
  ASSERT_EQ(Backups().size(), 1u) << cluster_.Trouble();
  const std::string name = kube::Name(Backups()[0]);
  EXPECT_EQ(kube::Text(Backups()[0], "/spec/clusterRef/name"), "a");
  EXPECT_EQ(kube::Text(Backups()[0], "/spec/storeRef/name"), "s3");
  EXPECT_EQ(MembersWith("quorate:0.2.0"), 0);
  EXPECT_THAT(Message(), HasSubstr("backup " + name + " to complete"));

  EndBackup("Failed", "the bucket was not found");
  Pass(5);
  EXPECT_THAT(Message(), HasSubstr("the bucket was not found"));
  EXPECT_THAT(Message(), HasSubstr("kubectl -n db delete etcdbackup " + name));
  cluster_.api.Delete(resources::kEtcdBackups, {"db", name});
  Pass(5);
  ASSERT_EQ(Backups().size(), 1u) << "the policy is recreated";

  EndBackup("Completed", "");
  ASSERT_TRUE(Until([&] { return MembersWith("quorate:0.2.0") == 3; })) << cluster_.Trouble();
  ASSERT_TRUE(cluster_.Converge());
  EXPECT_EQ(Backups().size(), 1u);

  // A downgrade and another upgrade to the same version: the old backup lacks the later writes.
  for (const char* version : {"0.1.0", "0.2.0"}) {
    ask_for(version);
    EndBackup("Completed", "");
    ASSERT_TRUE(Until([&] { return MembersWith(std::string("quorate:") + version) == 3; }))
        << cluster_.Trouble();
    ASSERT_TRUE(cluster_.Converge());
  }
  EXPECT_EQ(Backups().size(), 3u);
  EXPECT_FALSE(cluster_.api.Peek(resources::kEtcdBackups, {"db", name + "-2"}).is_null());
}

class NetworkPolicyTest : public UpdateTest {
 protected:
  void Ask(bool enabled) {
    cluster_.ChangeSpec([&](Json& spec) { spec["networkPolicy"]["enabled"] = enabled; });
  }
  Json Policy() { return cluster_.api.Peek(resources::kNetworkPolicies, {"db", "a"}); }
  // The permissions of the previous chart.
  void RevokePermissions() {
    cluster_.api.Inject({.target_part = "networkpolicies",
                         .status = 403,
                         .times = 1'000'000,
                         .reason = "Forbidden"});
  }
};

TEST_F(NetworkPolicyTest, ThePolicyIsCreatedKeptInSyncAndDeleted) {
  Begin(Json::object());
  Ask(true);
  Pass(5);
  const Json made = Policy();
  ASSERT_FALSE(made.is_null()) << cluster_.Trouble();
  EXPECT_EQ(kube::Text(made, "/metadata/ownerReferences/0/kind"), "EtcdCluster");
  EXPECT_THAT(made["spec"].dump(), HasSubstr("quorate-system"));
  const std::size_t writes = cluster_.api.writes().size();
  Pass(20);
  EXPECT_EQ(cluster_.api.writes().size(), writes);

  cluster_.api.Mutate(resources::kNetworkPolicies, {"db", "a"},
                      [](Json& policy) { policy["spec"]["ingress"].erase(1); });
  cluster_.clock.Advance(minutes(1));
  Pass(5);
  EXPECT_EQ(Policy()["spec"], made["spec"]) << "a manual edit is reverted";

  Ask(false);
  Pass(5);
  EXPECT_TRUE(Policy().is_null());
  EXPECT_TRUE(cluster_.IsReady());
}

TEST_F(NetworkPolicyTest, WithoutPermissionAClusterWithoutAPolicyIsUnaffected) {
  RevokePermissions();
  Begin(Json::object());
  EXPECT_THAT(cluster_.errors, testing::IsEmpty());
  EXPECT_EQ(ConditionText("NetworkPolicyMissing"), "");
}

TEST_F(NetworkPolicyTest, WithoutPermissionTheStatusReportsItAndNothingElseIsBlocked) {
  RevokePermissions();
  Begin({{"networkPolicy", {{"enabled", true}}}});
  EXPECT_THAT(ConditionText("NetworkPolicyMissing"), HasSubstr("upgrade its chart"));
  LogMore();
  ASSERT_TRUE(Until([&] { return MembersWith("--log-level=debug") == 3; })) << cluster_.Trouble();
  EXPECT_THAT(cluster_.errors, testing::IsEmpty());
  cluster_.api.ClearFaults();
  cluster_.clock.Advance(minutes(5));
  Pass(5);
  EXPECT_FALSE(Policy().is_null()) << "the chart was upgraded";
  EXPECT_EQ(ConditionText("NetworkPolicyMissing"), "");
}

}  // namespace
}  // namespace quorate::op::act
