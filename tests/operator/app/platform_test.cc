// The whole operator on a platform with zones, network policies and older RBAC rules.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <climits>

#include "tests/operator/app/scenarios.h"
#include "tests/operator/app/scene.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
namespace resources = kube::resources;

class PlatformTest : public testing::Test {
 protected:
  void Scale(int replicas) {
    scene_.Apply(replicas);
    ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(static_cast<std::size_t>(replicas)); }))
        << scene_.Diagnostics();
  }
  std::string Status(const std::string& field) const {
    return kube::Text(scene_.Cluster(), "/status/" + field);
  }
  void SetZone(const std::string& node, const std::string& zone) {
    scene_.api.Mutate(resources::kNodes, {"", node},
                      [&](Json& object) { object["metadata"]["labels"][kZone] = zone; });
  }
  // `zones` has a letter for each member, the oldest first. The other nodes are in zone `rest`.
  void SetZones(const std::string& zones, const std::string& rest) {
    for (const Json& node : scene_.api.All(resources::kNodes, "")) SetZone(kube::Name(node), rest);
    auto pods = scene_.api.All(resources::kPods, "default");
    std::ranges::sort(
        pods, {}, [](const Json& pod) { return kube::Text(pod, "/metadata/creationTimestamp"); });
    for (std::size_t i = 0; i < pods.size(); ++i)
      SetZone(kube::Text(pods[i], "/spec/nodeName"), zones.substr(i, 1));
  }
  std::string Zones() const {
    std::string zones;
    for (const Json& pod : scene_.api.All(resources::kPods, "default"))
      zones += kube::Label(
          scene_.api.Peek(resources::kNodes, {"", kube::Text(pod, "/spec/nodeName")}), kZone);
    std::ranges::sort(zones);
    return zones;
  }

  static constexpr const char* kZone = "topology.kubernetes.io/zone";
  Scene scene_;
};

TEST_F(PlatformTest, AScaleDownKeepsOneMemberInEachZone) {
  Scale(5);
  SetZones("aabbc", "c");
  Scale(3);
  EXPECT_EQ(Zones(), "abc");
}

TEST_F(PlatformTest, AQuorumInOneZoneIsReportedAndSpread) {
  Scale(3);
  SetZones("aab", "c");
  ASSERT_TRUE(scene_.Until([&] { return scene_.Condition("QuorumInOneZone") == "True"; }, 20));
  ASSERT_TRUE(scene_.Until([&] { return Zones() == "abc" && scene_.Settled(3); }))
      << scene_.Diagnostics();
  EXPECT_EQ(scene_.Condition("QuorumInOneZone"), "");
  EXPECT_THAT(Json(scene_.api.All(resources::kPods, "default")).dump(),
              HasSubstr(R"("operator":"NotIn","values":["a","b"])"));
}

TEST_F(PlatformTest, MembersOfAnEarlierReleaseAreReportedButStayInTheirZone) {
  Scale(3);
  const auto members = scene_.Names(resources::kEtcdMembers);
  for (const std::string& name : members) {
    scene_.api.Mutate(resources::kEtcdMembers, {"default", name}, [](Json& member) {
      member["metadata"]["annotations"].erase("quorate.dev/zone-aware");
    });
  }
  SetZones("aab", "c");
  scene_.Pass(600);
  EXPECT_EQ(Status("summary"), "Ready,QuorumInOneZone");
  EXPECT_EQ(scene_.Names(resources::kEtcdMembers), members);
}

TEST_F(PlatformTest, NoMemberMovesToAZoneInWhichItsClassHasNoVolumes) {
  Json storage = kube::MakeObject(resources::kStorageClasses, {"", "zonal"});
  storage["allowedTopologies"] = Json::parse(
      R"([{"matchLabelExpressions": [{"key": "topology.kubernetes.io/zone", "values": ["a"]}]}])");
  scene_.api.Put(resources::kStorageClasses, storage);
  scene_.Apply(3);
  scene_.ChangeSpec([](Json& spec) { spec["storage"]["storageClassName"] = "zonal"; });
  Scale(3);
  const auto members = scene_.Names(resources::kEtcdMembers);
  SetZones("aaa", "b");
  scene_.Pass(120);
  EXPECT_EQ(Status("summary"), "Ready");
  EXPECT_EQ(scene_.Names(resources::kEtcdMembers), members);
}

TEST_F(PlatformTest, ThereIsNoWarningWhereNoZoneWouldBeBetter) {
  Scale(3);
  const auto members = scene_.Names(resources::kEtcdMembers);
  for (const auto& [zones, rest] : {std::pair("aaa", "a"), std::pair("aab", "b")}) {
    SetZones(zones, rest);
    scene_.Pass(120);
    EXPECT_EQ(Status("summary"), "Ready") << zones;
  }
  scene_.ChangeSpec([](Json& spec) {
    spec["pod"]["spec"]["nodeSelector"][kZone] = "a";
    spec["update"]["policy"] = "Manual";
  });
  SetZones("aaa", "b");
  scene_.Pass(120);
  EXPECT_EQ(scene_.Condition("QuorumInOneZone"), "") << "the spec asks for one zone";
  EXPECT_EQ(scene_.Names(resources::kEtcdMembers), members);
}

TEST_F(PlatformTest, ABlockedClientPortIsNoLostQuorum) {
  Scale(3);
  scene_.blocks_client_ports = true;
  scene_.Pass(120);
  EXPECT_EQ(Status("phase"), "Unreachable");
  EXPECT_THAT(Status("message"), HasSubstr("cannot connect to their port 2379"));
  EXPECT_EQ(scene_.Condition("QuorumLost"), "Unknown");
  for (const Json& node : scene_.api.All(resources::kNodes, ""))
    scene_.nodes.StopNode(kube::Name(node));
  scene_.Pass(60);
  EXPECT_EQ(Status("phase"), "QuorumLost");
}

TEST_F(PlatformTest, ARestoreReportsNeitherABootstrapNorTheZoneOfStoppedMembers) {
  Scale(3);
  scene_.ChangeSpec([](Json& spec) { spec["scheduling"]["rebalance"] = "Off"; });
  SetZones("aaa", "b");
  ASSERT_TRUE(scene_.Until([&] { return scene_.Condition("QuorumInOneZone") == "True"; }));
  const Json cluster = {{"name", "a"}};
  scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
  scene_.Put(resources::kEtcdBackups, "b",
             {{"clusterRef", cluster}, {"storeRef", {{"name", "s"}}}});
  scene_.Put(resources::kEtcdRestores, "back",
             {{"clusterRef", cluster}, {"source", {{"backupRef", {{"name", "b"}}}}}});
  scene_.api.Mutate(resources::kEtcdRestores, {"default", "back"}, [](Json& restore) {
    restore["metadata"]["annotations"]["quorate.dev/approve"] = "a";
  });
  const auto conditions = [&] { return scene_.Cluster()["status"]["conditions"].dump(); };
  ASSERT_TRUE(scene_.Until([&] {
    EXPECT_THAT(conditions(), testing::Not(HasSubstr("bootstrapped yet")));
    return conditions().find("no member serves while the cluster is being restored") !=
           std::string::npos;
  })) << scene_.Diagnostics();
  EXPECT_EQ(scene_.Condition("QuorumInOneZone"), "");
}

TEST_F(PlatformTest, TheArchivePodHasANetworkPolicyWhileItExists) {
  Scale(1);
  scene_.ChangeSpec([](Json& spec) {
    spec["networkPolicy"]["enabled"] = true;
    spec["archive"]["storeRef"]["name"] = "s";
  });
  scene_.Pass(20);
  EXPECT_EQ(kube::Number(scene_.Get(resources::kNetworkPolicies, "a.archive"),
                         "/spec/ingress/0/ports/0/port"),
            2381);
  scene_.ChangeSpec([](Json& spec) { spec.erase("archive"); });
  scene_.Pass(20);
  EXPECT_THAT(scene_.Names(resources::kNetworkPolicies), ElementsAre("a"));
}

TEST_F(PlatformTest, ARestoredClusterAdmitsNoClientBeforeAuthenticationIsOn) {
  Json secret = kube::MakeObject(resources::kSecrets, {"default", "a-root"});
  scene_.api.Put(resources::kSecrets, secret);  // without a password
  scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
  scene_.Put(resources::kEtcdClusters, "a", Json::parse(R"({"replicas": 3, "version": "0.1.0",
      "auth": {"enabled": true},
      "bootstrap": {"restore": {"storeRef": {"name": "s"}, "path": "old/a/u/1"}}})"));
  const auto serving = [&] {
    return std::ranges::count_if(scene_.api.All(resources::kPods, "default"), [](const Json& pod) {
      return kube::Label(pod, "quorate.dev/role") == "voter";
    });
  };
  EXPECT_FALSE(scene_.Until([&] { return serving() > 0; }, 120));
  ASSERT_EQ(scene_.Condition("Available"), "True") << scene_.Diagnostics();
  scene_.api.Delete(resources::kPods, {"default", scene_.Names(resources::kEtcdMembers).front()});
  EXPECT_FALSE(scene_.Until([&] { return serving() > 0; }, 60));
  scene_.api.Delete(resources::kSecrets, {"default", "a-root"});
  ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
  EXPECT_EQ(serving(), 3);
}

// The rules of 0.1 are a subset of those of every later release.
TEST(OldRbacTest, WhatTheFirstReleaseDidWorksWithItsRules) {
  std::set<std::string> names = {"one becomes two",
                                 "three become one",
                                 "new version",
                                 "volume lost",
                                 "hibernated",
                                 "deleted with its volumes",
                                 "a schedule that keeps one backup",
                                 "a deleted backup",
                                 "formed from a backup"};
  std::vector<Scenario> all = ClusterScenarios();
  std::ranges::move(BackupAndTaskScenarios(), std::back_inserter(all));
  for (const Scenario& scenario : all) {
    if (names.erase(scenario.name) == 0) continue;
    Scene scene;
    const auto forbid = [&](const char* method, const char* target) {
      scene.api.Inject({method, target, 403, false, INT_MAX, "Forbidden"});
    };
    for (const char* kind : {"/etcdrestores", "/etcdtasks", "/etcdusers", "/etcdroles",
                             "/etcdfleets", "/networkpolicies", "/resourcequotas",
                             "/serviceaccounts", "/storageclasses", "/certificates", "/eviction"})
      forbid("", kind);
    for (const char* method : {"POST", "PUT", "DELETE"}) forbid(method, "/secrets");
    if (scenario.members > 0) {
      scene.Apply(scenario.members);
      ASSERT_TRUE(scene.Until([&] {
        return scene.Settled(static_cast<std::size_t>(scenario.members));
      })) << scene.Diagnostics();
    }
    EXPECT_TRUE(scene.Until(scenario.begin(scene))) << scenario.name << scene.Diagnostics();
  }
  EXPECT_THAT(names, testing::IsEmpty());
}

}  // namespace
}  // namespace quorate::op::app
