// The operator is upgraded: it finds the objects that a release has left in Kubernetes
// (tests/samples/objects-*.jsonl), and the clusters keep serving. In the first release's cluster of
// three, two members share a node, which a new cluster would rebalance.
#include <gtest/gtest.h>

#include <algorithm>
#include <fstream>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/bytes.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/validate.h"
#include "operator/api/values.h"
#include "tests/operator/app/scene.h"
#include "tests/support/root.h"

namespace quorate::op::app {
namespace {

using kube::Json;
namespace resources = kube::resources;

void ReplaceAll(std::string& text, const std::string& old, const std::string& with) {
  for (std::size_t at = text.find(old); at != std::string::npos; at = text.find(old, at)) {
    text.replace(at, old.size(), with);
    at += with.size();
  }
}

struct StoredRelease {
  std::string commit;
  std::string ns;
  std::string scheme;
  std::string time;         // soon after the objects were saved
  bool rebalances = false;  // its clusters move members to free nodes, so it gets none
};
const StoredRelease kFirstRelease{"3178d3e", "default", "http", "2026-12-23T23:51:00Z"};
const StoredRelease kSecondRelease{"b7c855ef", "upgrade-0-2-13554", "https", "2026-12-26T12:14:00Z",
                                   true};
const StoredRelease kThirdRelease{"92c3de53", "upgrade-0-3-19950", "https", "2026-12-30T09:12:00Z",
                                  true};
const StoredRelease kFourthRelease{"2a9d5df1", "upgrade-0-4-27144", "https", "2027-01-01T19:44:00Z",
                                   true};
const StoredRelease kFifthRelease{"eda7476f", "upgrade-0-5-22992", "https", "2027-01-02T14:40:00Z",
                                  true};
const StoredRelease kSixthRelease{"e3cedffc", "upgrade-0-6-18152", "https", "2027-01-04T23:07:00Z",
                                  true};

std::vector<Json> StoredObjects(const StoredRelease& release) {
  std::ifstream file(test::SourceRoot() + "/tests/samples/objects-" + release.commit + ".jsonl");
  std::vector<Json> objects;
  for (std::string line; std::getline(file, line);) {
    ReplaceAll(line, "\"node1\"", "\"node-1\"");
    ReplaceAll(line, "\"node2\"", "\"node-2\"");
    objects.push_back(Json::parse(line));
  }
  return objects;
}

// The objects of one cluster and those of no cluster, as they were, with their UIDs.
void BringObjects(sim::KubeApi& api, const StoredRelease& release, const std::string& cluster) {
  if (release.ns != "default") {
    api.Put(resources::kNamespaces,
            {{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", {{"name", release.ns}}}});
  }
  const std::vector<Json> objects = StoredObjects(release);
  for (const kube::Resource& resource :
       {resources::kEtcdFleets, resources::kEtcdBackupStores, resources::kEtcdClusters,
        resources::kEtcdBackupSchedules, resources::kEtcdRestores, resources::kEtcdBackups,
        resources::kEtcdTasks, resources::kEtcdRoles, resources::kEtcdUsers, resources::kSecrets,
        resources::kEtcdMembers, resources::kPersistentVolumeClaims, resources::kPods,
        resources::kServices, resources::kPodDisruptionBudgets}) {
    for (const Json& old : objects) {
      std::string owner = kube::Text(old, "/spec/clusterRef/name");
      if (owner.empty()) owner = kube::Label(old, api::kLabelCluster);
      if (old["kind"] == "EtcdCluster") owner = kube::Name(old);
      if (old["kind"] != resource.kind || (!owner.empty() && owner != cluster)) continue;
      Json fresh = old;
      fresh["metadata"].erase("resourceVersion");
      api.Put(resource, fresh);
      api.Mutate(resource, kube::RefOf(old), [&](Json& stored) {
        stored["metadata"] = old["metadata"];
        if (old.contains("status")) stored["status"] = old["status"];
      });
    }
  }
}

std::vector<Json> MemberPods(const Scene& scene, const StoredRelease& release) {
  std::vector<Json> pods = scene.api.All(resources::kPods, release.ns);
  std::erase_if(pods, [](const Json& pod) { return kube::Label(pod, api::kLabelMember).empty(); });
  return pods;
}

Json Find(const Scene& scene, const StoredRelease& release, const kube::Resource& resource,
          const std::string& name) {
  for (const Json& object : scene.api.All(resource, release.ns)) {
    if (kube::Name(object) == name) return object;
  }
  return Json::object();
}

void StartMembers(Scene& scene, const StoredRelease& release) {
  std::vector<std::pair<Json, std::string>> pods;
  for (const Json& pod : MemberPods(scene, release)) {
    const Json claim =
        Find(scene, release, resources::kPersistentVolumeClaims, api::VolumeName(kube::Name(pod)));
    sim::EtcdWorld::MemberInfo member;
    member.id = ParseHex(kube::Annotation(claim, api::kAnnotationMemberId)).value();
    member.name = kube::Name(pod);
    member.peer_url = release.scheme + "://" + member.name + "." +
                      kube::Text(pod, "/spec/subdomain") + "." + release.ns + ".svc:2380";
    scene.etcd.AddMember(ParseHex(kube::Annotation(claim, api::kAnnotationClusterId)).value(),
                         member, kube::Uid(claim));
    pods.emplace_back(pod, kube::Uid(claim));
  }
  for (const auto& [pod, claim] : pods) ASSERT_FALSE(scene.etcd.Start(pod, claim));
}

// What an upgrade leaves as it is: members' pods, PVCs, CAs and passwords, and the outcome of each
// one-shot object.
std::map<std::string, std::string> LastingState(const Scene& scene, const StoredRelease& release) {
  std::map<std::string, std::string> state;
  for (const Json& pod : MemberPods(scene, release)) {
    const auto restarts = kube::Number(pod, "/status/containerStatuses/0/restartCount");
    state["Pod " + kube::Name(pod)] = kube::Uid(pod) + " " + std::to_string(restarts);
  }
  for (const Json& claim : scene.api.All(resources::kPersistentVolumeClaims, release.ns)) {
    state["PVC " + kube::Name(claim)] = kube::Uid(claim);
  }
  for (const Json& secret : scene.api.All(resources::kSecrets, release.ns)) {
    const std::string name = kube::Name(secret);
    if (name.ends_with("-ca")) state["Secret " + name] = kube::Text(secret, "/data/tls.key");
    if (name.ends_with("-root")) state["Secret " + name] = kube::Text(secret, "/data/password");
  }
  for (const kube::Resource& resource :
       {resources::kEtcdBackups, resources::kEtcdRestores, resources::kEtcdTasks}) {
    for (const Json& object : scene.api.All(resource, release.ns)) {
      state[std::string(resource.kind) + " " + kube::Name(object)] =
          kube::Text(object, "/status/phase") + " " + kube::Text(object, "/status/location");
    }
  }
  return state;
}

void UpgradeUnder(const StoredRelease& release, const std::string& name, std::size_t members) {
  Scene scene;
  scene.StopOperator();
  scene.clock().JumpWall(api::ParseTime(release.time).value() - scene.clock().WallNow());
  for (const char* node : {"node-3", "node-4", "node-5"}) {
    scene.api.Mutate(resources::kNodes, {"", node},
                     [&](Json& stored) { stored["spec"]["unschedulable"] = release.rebalances; });
  }
  BringObjects(scene.api, release, name);
  StartMembers(scene, release);
  const auto state = LastingState(scene, release);
  const auto ids = scene.Ids();
  ASSERT_EQ(MemberPods(scene, release).size(), members);
  ASSERT_EQ(ids.size(), members);

  scene.StartOperator();
  scene.Pass(3600);
  EXPECT_EQ(LastingState(scene, release), state);
  EXPECT_EQ(scene.api.All(resources::kEtcdMembers, release.ns).size(), members);
  for (const auto& write : scene.api.writes()) {
    const bool of_store = write.target.find("/pods/store-") != std::string::npos ||
                          write.target.find("/pods/" + name + "-archive") != std::string::npos;
    EXPECT_TRUE(write.method != "DELETE" || of_store) << write.target;
  }
  const auto ids_now = scene.Ids();
  EXPECT_EQ(ids_now, ids);
  EXPECT_EQ(scene.Violations(), "");
  EXPECT_TRUE(scene.rests);
  const Json cluster = Find(scene, release, resources::kEtcdClusters, name);
  EXPECT_EQ(kube::Text(cluster, "/status/currentVersion"), "0.1.0")
      << "as the simulated servers say";
  EXPECT_TRUE(std::ranges::any_of(cluster["status"]["conditions"], [](const Json& condition) {
    return condition["type"] == "Ready" && condition["status"] == "True";
  })) << cluster.dump(1);
  for (const Json& condition : cluster["status"]["conditions"]) {
    EXPECT_NE(condition["type"], "OtherDataExists");
    EXPECT_NE(condition["type"], "EarlierClusterFound");
  }
}

TEST(UpgradeTest, ASingleMemberOfTheFirstReleaseKeepsServingUntouched) {
  UpgradeUnder(kFirstRelease, "one", 1);
}

TEST(UpgradeTest, ThreeMembersOfTheFirstReleaseKeepServingUntouched) {
  UpgradeUnder(kFirstRelease, "three", 3);
}

TEST(UpgradeTest, ARestoredMemberOfTheSecondReleaseKeepsServingAndNothingRunsAgain) {
  UpgradeUnder(kSecondRelease, "one", 1);
}

TEST(UpgradeTest, ThreeMembersOfTheSecondReleaseKeepTheirPodsCaAndPasswords) {
  UpgradeUnder(kSecondRelease, "three", 3);
}

TEST(UpgradeTest, ARestoredMemberOfTheThirdReleaseKeepsServingAndNothingRunsAgain) {
  UpgradeUnder(kThirdRelease, "one", 1);
}

TEST(UpgradeTest, ThreeMembersOfTheThirdReleaseKeepTheirPodsCaAndPasswords) {
  UpgradeUnder(kThirdRelease, "three", 3);
}

TEST(UpgradeTest, ARestoredMemberOfTheFourthReleaseKeepsServingAndNothingRunsAgain) {
  UpgradeUnder(kFourthRelease, "one", 1);
}

TEST(UpgradeTest, ThreeMembersOfTheFourthReleaseKeepTheirPodsCaAndPasswords) {
  UpgradeUnder(kFourthRelease, "three", 3);
}

TEST(UpgradeTest, ARestoredMemberOfTheFifthReleaseKeepsServingAndNothingRunsAgain) {
  UpgradeUnder(kFifthRelease, "one", 1);
}

TEST(UpgradeTest, ThreeMembersOfTheFifthReleaseKeepTheirPodsCaAndPasswords) {
  UpgradeUnder(kFifthRelease, "three", 3);
}

TEST(UpgradeTest, ARestoredMemberOfTheSixthReleaseKeepsServingAndNothingRunsAgain) {
  UpgradeUnder(kSixthRelease, "one", 1);
}

TEST(UpgradeTest, ThreeMembersOfTheSixthReleaseKeepTheirPodsCaAndPasswords) {
  UpgradeUnder(kSixthRelease, "three", 3);
}

// Etcd 3.7 -> Quorate -> Etcd 3.6 added learners that could never start.
TEST(UpgradeTest, ASwitchToAnEtcdBelowTheClusterVersionIsRefusedUntilThatIsLowered) {
  Scene scene;
  std::string cluster_version = "3.7.0";
  scene.amend_answer = [&](MemberReport& report) {
    report.server.storage_version = cluster_version;
  };
  scene.Apply(3);
  ASSERT_TRUE(scene.Until([&] { return scene.Settled(3); }));
  const auto pods = MemberPods(scene, kFirstRelease);
  scene.ChangeSpec([](Json& spec) { spec.update({{"server", "Etcd"}, {"version", "3.6.14"}}); });
  scene.Pass(120);
  EXPECT_EQ(MemberPods(scene, kFirstRelease), pods);
  EXPECT_EQ(scene.Condition("Stalled"), "True") << scene.Diagnostics();
  EXPECT_NE(kube::Text(scene.Cluster(), "/status/message").find("a release of etcd 3.7"),
            std::string::npos);
  const auto before = api::FromJson<api::EtcdCluster>(scene.Cluster()).value();
  api::EtcdCluster advised = before;
  advised.spec.version = "3.7.4";
  EXPECT_EQ(api::Describe(api::ValidateChange(before, advised)), "");

  cluster_version = "3.6.0";
  EXPECT_TRUE(scene.Until([&] { return scene.Names(resources::kEtcdMembers).size() == 4; }, 60));
}

}  // namespace
}  // namespace quorate::op::app
