// Many clusters with one set of defaults: which clusters apply them, and in which order.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "operator/api/json.h"
#include "operator/controllers/fleet/fleet_controller.h"
#include "operator/controllers/fleet_membership.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::controllers {
namespace {

using kube::Json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
namespace resources = kube::resources;

enum class Activity { kReady, kAsking, kRolling, kWindow };

api::EtcdCluster ClusterThat(const std::string& name, Activity activity) {
  api::EtcdCluster cluster;
  cluster.meta.name = name;
  cluster.spec.version = "0.1.0";
  cluster.status.replicas = 3;
  cluster.status.updated_replicas = activity == Activity::kReady ? 3 : 1;
  cluster.status.phase = activity == Activity::kRolling ? "Rolling" : "Ready";
  cluster.status.current_version = "0.1.0";
  cluster.status.fleet.name = "f";
  const bool ready = activity != Activity::kRolling;
  const auto add = [&](const char* type, bool holds, const char* reason) {
    cluster.status.conditions.push_back(
        {type,
         holds ? api::ConditionStatus::kTrue : api::ConditionStatus::kFalse,
         1,
         {},
         reason,
         ""});
  };
  add("Ready", ready, "x");
  if (activity == Activity::kAsking) add("UpdateWaits", true, "WaitsForFleet");
  if (activity == Activity::kWindow) add("UpdateWaits", true, "OutsideWindows");
  return cluster;
}

api::EtcdFleet Fleet(std::int32_t most, std::vector<std::string> updating = {}) {
  api::EtcdFleet fleet;
  fleet.meta.name = "f";
  fleet.spec.max_updating = most;
  fleet.status.updating = std::move(updating);
  return fleet;
}

TEST(FleetReportTest, NoMoreClustersUpdateAtOnceThanTheFleetAllows) {
  const std::vector<api::EtcdCluster> clusters = {ClusterThat("a", Activity::kAsking),
                                                  ClusterThat("b", Activity::kAsking),
                                                  ClusterThat("c", Activity::kAsking)};
  const fleet::FleetReport report = fleet::ReportOn(Fleet(2), clusters);
  EXPECT_THAT(report.status.updating, ElementsAre("a", "b"));
  EXPECT_EQ(report.status.waiting, 1);
  EXPECT_FALSE(report.readiness.holds);
  EXPECT_THAT(fleet::ReportOn(Fleet(0), clusters).status.updating, IsEmpty());
}

TEST(FleetReportTest, AClusterKeepsItsTurnUntilItIsReadyWithTheNewSpec) {
  const std::vector<api::EtcdCluster> clusters = {ClusterThat("a", Activity::kAsking),
                                                  ClusterThat("b", Activity::kRolling)};
  EXPECT_THAT(fleet::ReportOn(Fleet(1, {"b"}), clusters).status.updating, ElementsAre("b"));
  const std::vector<api::EtcdCluster> later = {clusters[0], ClusterThat("b", Activity::kReady)};
  EXPECT_THAT(fleet::ReportOn(Fleet(1, {"b"}), later).status.updating, ElementsAre("a"));
}

TEST(FleetReportTest, ClustersThatChangeOftenDoNotKeepALaterOneWaiting) {
  const std::vector<api::EtcdCluster> clusters = {ClusterThat("a", Activity::kAsking),
                                                  ClusterThat("b", Activity::kReady),
                                                  ClusterThat("c", Activity::kAsking)};
  EXPECT_THAT(fleet::ReportOn(Fleet(1, {"b"}), clusters).status.updating, ElementsAre("c"));
}

TEST(FleetReportTest, ASkippedNameThatMatchesNoClusterIsReported) {
  api::EtcdFleet fleet = Fleet(2);
  fleet.meta.namespace_name = "db";
  fleet.meta.annotations["quorate.dev/skip"] = "a, db/b,typo,other/c,";
  std::vector<api::EtcdCluster> clusters;
  for (const char* name : {"a", "b", "c"})
    clusters.emplace_back(ClusterThat(name, Activity::kAsking)).meta.namespace_name = "db";
  const fleet::FleetReport local = fleet::ReportOn(fleet, clusters);
  EXPECT_THAT(local.status.updating, ElementsAre("c"));
  EXPECT_THAT(local.readiness.message, HasSubstr("not in this fleet: typo, other/c;"));
  fleet.spec.namespace_selector.emplace();
  const fleet::FleetReport cross = fleet::ReportOn(fleet, clusters);
  EXPECT_EQ(cross.status.waiting, 2);
  EXPECT_THAT(cross.readiness.message, HasSubstr("a, typo, other/c (write NAMESPACE/NAME)"));
}

TEST(FleetReportTest, AClusterThatWaitsForItsWindowLetsOthersUpdate) {
  const std::vector<api::EtcdCluster> clusters = {ClusterThat("a", Activity::kWindow),
                                                  ClusterThat("b", Activity::kAsking)};
  EXPECT_THAT(fleet::ReportOn(Fleet(1, {"a"}), clusters).status.updating, ElementsAre("b"));
}

TEST(FleetReportTest, AClusterKeepsItsTurnWhileATaskDisruptsItsMembers) {
  std::vector<api::EtcdCluster> clusters = {ClusterThat("a", Activity::kAsking),
                                            ClusterThat("b", Activity::kReady)};
  clusters[1].status.update.tasks = {{"restart", true, ""}};
  EXPECT_THAT(fleet::ReportOn(Fleet(1, {"b"}), clusters).status.updating, ElementsAre("b"));
}

TEST(FleetReportTest, InvalidDefaultsLeaveTheClustersWithThePreviousOnes) {
  api::EtcdFleet fleet = Fleet(1);
  fleet.spec.defaults.json = R"({"storage":{"sise":"20Gi"}})";
  fleet.status.defaults.json = R"({"storage":{"size":"20Gi"}})";
  const fleet::FleetReport report = fleet::ReportOn(fleet, {ClusterThat("a", Activity::kReady)});
  EXPECT_EQ(report.status.defaults, fleet.status.defaults);
  EXPECT_EQ(report.readiness.reason, "InvalidDefaults");
  EXPECT_THAT(report.readiness.message, HasSubstr("storage.sise"));
}

TEST(FleetReportTest, IsReadyOnceEveryClusterHasAppliedTheDefaults) {
  api::EtcdFleet fleet = Fleet(1);
  fleet.spec.defaults.json = R"({"storage":{"size":"20Gi"}})";
  std::vector<api::EtcdCluster> clusters = {ClusterThat("a", Activity::kReady)};
  EXPECT_EQ(fleet::ReportOn(fleet, clusters).readiness.reason, "DefaultsNotTaken");
  clusters[0].status.fleet.defaults.json = R"({"storage":{"size":"20Gi"}})";
  const fleet::FleetReport report = fleet::ReportOn(fleet, clusters);
  EXPECT_TRUE(report.readiness.holds) << report.readiness.message;
  EXPECT_EQ(report.status.versions.at("0.1.0"), 1);
  EXPECT_EQ(report.status.phases.at("Ready"), 1);
}

// A cluster with its controller, and the controller of its fleet.
class FleetTest : public testing::Test {
 protected:
  void PutFleet(const Json& defaults, int max_updating = 1) {
    Json fleet = kube::MakeObject(resources::kEtcdFleets, {"db", "f"});
    fleet["spec"] = {{"defaults", defaults}, {"maxUpdating", max_updating}};
    fleet["status"] = {{"observedGeneration", -1}};
    cluster_.api.Put(resources::kEtcdFleets, fleet);
  }
  void Pass(int times) {
    for (int i = 0; i < times; ++i) {
      const auto done = controller_.Reconcile({"db", "f"});
      EXPECT_TRUE(done.ok()) << done.error().message;
      cluster_.Pass();
    }
  }
  // How many members were started with this flag.
  int MembersWith(const std::string& flag) {
    int count = 0;
    for (const std::string& name : cluster_.MemberNames()) {
      if (cluster_.Pod(name)["spec"].dump().find(flag) != std::string::npos) ++count;
    }
    return count;
  }
  std::string FleetReason() {
    const Json fleet = cluster_.api.Peek(resources::kEtcdFleets, {"db", "f"});
    return kube::Text(fleet, "/status/conditions/0/reason");
  }

  act::OperatedCluster cluster_{3};
  kube::Client client_{cluster_.api, cluster_.clock, {}};
  runtime::EventRecorder events_{client_, cluster_.clock, {}};
  fleet::FleetController controller_{Context{client_, client_, cluster_.clock, events_}};
};

TEST_F(FleetTest, AClusterAppliesNewDefaultsInItsTurnAndItsSpecIsUnchanged) {
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  const Json spec = cluster_.api.Peek(resources::kEtcdClusters, {"db", "a"})["spec"];
  PutFleet({{"config", {{"maxTxnOps", 500}}}}, 0);
  Pass(15);
  EXPECT_EQ(MembersWith("--max-txn-ops=500"), 0) << "maxUpdating is 0";
  EXPECT_EQ(FleetReason(), "UpdatesHeld");
  cluster_.api.Mutate(resources::kEtcdFleets, {"db", "f"},
                      [](Json& fleet) { fleet["spec"]["maxUpdating"] = 1; });
  for (int i = 0; i < 150 && FleetReason() != "AllClustersReady"; ++i) Pass(1);
  EXPECT_EQ(MembersWith("--max-txn-ops=500"), 3) << cluster_.Trouble();
  EXPECT_EQ(FleetReason(), "AllClustersReady");
  EXPECT_EQ(cluster_.api.Peek(resources::kEtcdClusters, {"db", "a"})["spec"], spec);
  EXPECT_EQ(cluster_.Status()["fleet"],
            Json::parse(R"({"name":"f","defaults":{"config":{"maxTxnOps":500}}})"));
}

TEST_F(FleetTest, AStorageClassWaitsForTheClustersTurn) {
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  const auto before = cluster_.MemberNames();
  PutFleet({{"storage", {{"storageClassName", "fast"}}}}, 0);
  Pass(20);
  EXPECT_EQ(cluster_.MemberNames(), before) << "maxUpdating is 0";
  EXPECT_EQ(FleetReason(), "UpdatesHeld");
  cluster_.api.Mutate(resources::kEtcdFleets, {"db", "f"},
                      [](Json& fleet) { fleet["spec"]["maxUpdating"] = 1; });
  Pass(1);
  for (int i = 0; i < 200 && FleetReason() == "Updating"; ++i) Pass(1);
  EXPECT_EQ(FleetReason(), "AllClustersReady") << "it keeps its turn to the end";
  EXPECT_THAT(cluster_.MemberNames(), testing::Each(testing::Not(testing::AnyOfArray(before))));
}

TEST_F(FleetTest, ADefaultSizeBelowTheVolumesIsReportedAndLowersNoQuota) {
  ASSERT_TRUE(cluster_.Converge());
  PutFleet({{"storage", {{"size", "512Mi"}}}, {"config", {{"maxTxnOps", 500}}}});
  Pass(100);
  EXPECT_EQ(MembersWith("--quota-backend-bytes=6871947672"), 3);
  EXPECT_EQ(MembersWith("--max-txn-ops=500"), 3) << "the other defaults apply";
  EXPECT_THAT(cluster_.Status()["conditions"].dump(), HasSubstr("storage.size: stays 8Gi"));
}

TEST_F(FleetTest, DefaultsThatContradictAClustersSpecLeaveItWithThePreviousOnes) {
  PutFleet({{"config", {{"maxTxnOps", 500}}}});
  cluster_.ChangeSpec([](Json& spec) { spec["config"]["heartbeatInterval"] = "200ms"; });
  ASSERT_TRUE(cluster_.Converge());
  cluster_.api.Mutate(resources::kEtcdFleets, {"db", "f"}, [](Json& fleet) {
    fleet["spec"]["defaults"] = {{"config", {{"electionTimeout", "600ms"}}}};
  });
  Pass(30);
  EXPECT_TRUE(cluster_.IsReady());
  EXPECT_EQ(MembersWith("--max-txn-ops=500"), 3);
  EXPECT_THAT(kube::Text(cluster_.Status(), "/fleet/problem"), HasSubstr("at least five times"));
  EXPECT_EQ(FleetReason(), "DefaultsNotTaken");
}

TEST_F(FleetTest, AClusterThatLeavesKeepsItsSizeAndVersionUntilItsSpecHasThem) {
  PutFleet({{"version", "0.2.0"}, {"storage", {{"size", "20Gi"}}}});
  cluster_.after_look = [](plan::Observed& observed) {
    for (plan::Slot& slot : observed.slots) {
      if (slot.server) slot.server->version = "0.2.0";
    }
  };
  ASSERT_TRUE(cluster_.Converge());
  cluster_.api.Mutate(resources::kEtcdFleets, {"db", "f"}, [](Json& fleet) {
    fleet["spec"]["selector"]["matchLabels"]["stage"] = "test";
  });
  Pass(30);
  EXPECT_EQ(MembersWith("quorate:0.2.0"), 3);
  EXPECT_EQ(MembersWith("--quota-backend-bytes=8589934592"), 3);
  cluster_.ChangeSpec([](Json& spec) {
    spec["version"] = "0.2.0";
    spec["storage"]["size"] = "20Gi";
  });
  EXPECT_EQ(kube::Text(cluster_.Status(), "/fleet/name"), "");
}

TEST_F(FleetTest, AFleetThatWasDeletedRestartsNoMember) {
  PutFleet({{"config", {{"maxTxnOps", 500}}}});
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  ASSERT_EQ(MembersWith("--max-txn-ops=500"), 3);
  cluster_.api.Delete(resources::kEtcdFleets, {"db", "f"});
  for (int i = 0; i < 20; ++i) cluster_.Pass();
  EXPECT_EQ(MembersWith("--max-txn-ops=500"), 3);
  EXPECT_TRUE(cluster_.IsReady());
  EXPECT_THAT(cluster_.Status().dump(), HasSubstr("the cluster keeps its last defaults"));
}

}  // namespace
}  // namespace quorate::op::controllers
