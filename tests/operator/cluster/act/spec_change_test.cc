// Manifest edits against a simulated Kubernetes: which must be applied, and which must not disrupt
// any member.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
namespace resources = kube::resources;

std::map<std::string, std::string> PodUids(const OperatedCluster& cluster) {
  std::map<std::string, std::string> uids;
  for (const std::string& name : cluster.MemberNames()) uids[name] = kube::Uid(cluster.Pod(name));
  return uids;
}

// requests: {cpu: 500m} and {cpu: "0.5"} are equal, so no pod may be recreated.
TEST(SpecChangeTest, AnEqualQuantityInAnotherNotationRestartsNoMember) {
  OperatedCluster cluster(1);
  cluster.ChangeSpec([](Json& spec) {
    spec["resources"]["requests"] = {{"cpu", "500m"}, {"memory", "1Gi"}};
  });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto before = PodUids(cluster);
  cluster.ChangeSpec([](Json& spec) {
    spec["resources"]["requests"] = {{"cpu", "0.5"}, {"memory", "1024Mi"}};
  });
  for (int i = 0; i < 30; ++i) cluster.Pass();
  EXPECT_EQ(PodUids(cluster), before) << cluster.Trouble();
  EXPECT_TRUE(cluster.IsReady());
}

// A change of only the pull policy used to be accepted without any effect.
TEST(SpecChangeTest, APullPolicyChangeIsApplied) {
  OperatedCluster cluster(2);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.ChangeSpec([](Json& spec) { spec["image"]["pullPolicy"] = "Never"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  for (const std::string& name : cluster.MemberNames()) {
    EXPECT_EQ(cluster.Pod(name)["spec"]["containers"][0]["imagePullPolicy"], "Never");
  }
}

// An annotation that made a load balancer internal used to stay after it was removed from the
// manifest.
TEST(SpecChangeTest, OnlyWhatTheManifestDropsIsRemovedFromTheService) {
  OperatedCluster cluster(3, 1);
  const auto client = [](Json& spec) -> Json& { return spec["services"]["client"]; };
  cluster.ChangeSpec([&](Json& spec) {
    client(spec) = {{"annotations", {{"example.com/mine", "a"}}}, {"labels", {{"team", "a"}}}};
  });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const kube::ObjectRef ref{"db", "a-client"};
  cluster.api.Mutate(resources::kServices, ref, [](Json& service) {
    service["metadata"]["annotations"]["example.com/other"] = "b";
  });
  cluster.ChangeSpec([&](Json& spec) { client(spec) = Json::object(); });
  for (int i = 0; i < 5; ++i) cluster.Pass();
  const Json service = cluster.api.Peek(resources::kServices, ref);
  const auto annotations = kube::TextMap(service, "/metadata/annotations");
  EXPECT_EQ(annotations, (std::map<std::string, std::string>{{"example.com/other", "b"}}));
  EXPECT_EQ(kube::Label(service, "team"), "");
  const std::size_t writes = cluster.api.writes().size();
  for (int i = 0; i < 20; ++i) cluster.Pass();
  EXPECT_EQ(cluster.api.writes().size(), writes);
}

Json ClassOf(const OperatedCluster& cluster, std::size_t claim) {
  const auto claims = cluster.api.All(resources::kPersistentVolumeClaims, "db");
  return claims.at(claim)["spec"].value("storageClassName", Json());
}

// In a PVC, "" means no class, and so it does in the spec. A cluster that was created when it meant
// the default class keeps that meaning, or its next member would wait for a volume forever.
TEST(SpecChangeTest, AnEmptyStorageClassIsNoneUnlessTheClusterBeganWithTheDefaultOne) {
  OperatedCluster fresh(4, 1);
  fresh.ChangeSpec([](Json& spec) { spec["storage"]["storageClassName"] = ""; });
  ASSERT_TRUE(fresh.Converge()) << fresh.Trouble();
  EXPECT_EQ(ClassOf(fresh, 0), "");

  OperatedCluster old(5, 1);
  ASSERT_TRUE(old.Converge()) << old.Trouble();
  EXPECT_EQ(ClassOf(old, 0), Json());
  old.ChangeSpec([](Json& spec) {
    spec["storage"]["storageClassName"] = "";
    spec["replicas"] = 2;
  });
  ASSERT_TRUE(old.Converge()) << old.Trouble();
  EXPECT_EQ(ClassOf(old, 1), Json());
}

std::vector<std::string> SizesOf(const OperatedCluster& cluster) {
  std::vector<std::string> sizes;
  for (const Json& claim : cluster.api.All(resources::kPersistentVolumeClaims, "db")) {
    sizes.push_back(kube::Text(claim, "/status/capacity/storage"));
  }
  return sizes;
}

void MakeClass(OperatedCluster& cluster, const std::string& name, bool expandable) {
  Json made = kube::MakeObject(resources::kStorageClasses, {"", name});
  made["allowVolumeExpansion"] = expandable;
  cluster.api.Put(resources::kStorageClasses, made);
}

// Larger volumes used to require a new cluster and a backup.
TEST(SpecChangeTest, VolumesAreExpandedInPlaceOrByReplacingMembers) {
  for (const bool expandable : {true, false}) {
    OperatedCluster cluster(6);
    MakeClass(cluster, "disk", expandable);
    cluster.ChangeSpec([](Json& spec) {
      spec["storage"] = {{"storageClassName", "disk"}, {"reclaim", {{"onScaleDown", "Delete"}}}};
      spec["config"]["quotaBackend"] = "1Gi";  // else it follows the size, and the pods are rolled
    });
    ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
    const auto before = PodUids(cluster);
    cluster.ChangeSpec([](Json& spec) { spec["storage"]["size"] = "16Gi"; });
    ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
    EXPECT_EQ(SizesOf(cluster), std::vector<std::string>(3, "16Gi")) << cluster.Trouble();
    EXPECT_EQ(PodUids(cluster) == before, expandable);
    EXPECT_EQ(kube::Text(cluster.Status(), "/volumeSize"), "16Gi");
    EXPECT_EQ(cluster.etcd.violations(), std::vector<std::string>());
  }
}

TEST(SpecChangeTest, MembersMoveToAnotherStorageClass) {
  OperatedCluster cluster(7, 1);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.ChangeSpec([](Json& spec) { spec["storage"]["storageClassName"] = "fast"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_EQ(ClassOf(cluster, 0), "fast");
  EXPECT_EQ(SizesOf(cluster).size(), 1u);
  EXPECT_EQ(cluster.etcd.violations(), std::vector<std::string>());
}

// With as many nodes as members, a replacement used to land on any node, which left two members on
// one.
TEST(SpecChangeTest, ReplacementsLeaveOneMemberOnEachNode) {
  OperatedCluster cluster(9);
  cluster.ChangeSpec([](Json& spec) { spec["scheduling"]["rebalance"] = "Manual"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto names = cluster.MemberNames();
  for (const std::string& name : {names[2], names[0], names[1]}) {
    const std::string node = kube::Text(cluster.Pod(name), "/spec/nodeName");
    cluster.api.Delete(resources::kPersistentVolumeClaims, {"db", name + "-data"});
    ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
    std::set<std::string> nodes;
    for (const std::string& member : cluster.MemberNames()) {
      nodes.insert(kube::Text(cluster.Pod(member), "/spec/nodeName"));
    }
    EXPECT_EQ(nodes.size(), 3u) << "after the member on " << node;
  }
}

// The status recorded the request as the volume's size, so the size could never be lowered again.
TEST(SpecChangeTest, ASizeThatIsNotGrantedIsNotRecordedAndRestartsNoMember) {
  OperatedCluster cluster(10, 1);
  MakeClass(cluster, "disk", true);
  cluster.ChangeSpec([](Json& spec) { spec["storage"]["storageClassName"] = "disk"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto before = PodUids(cluster);
  cluster.after_look = [](plan::Observed& observed) {
    observed.slots[0].volume->present = {"8Gi"};
  };
  cluster.ChangeSpec([](Json& spec) { spec["storage"]["size"] = "20Ti"; });
  for (int i = 0; i < 30; ++i) cluster.Pass();
  EXPECT_EQ(kube::Text(cluster.Status(), "/volumeSize"), "8Gi");
  EXPECT_EQ(PodUids(cluster), before) << "the quota would outgrow the volume";
  cluster.ChangeSpec([](Json& spec) { spec["storage"]["size"] = "9Gi"; });
  cluster.after_look = nullptr;
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_THAT(SizesOf(cluster), testing::ElementsAre("9Gi"));
}

// The status must blame the class, not the nodes, and a corrected class must be tried at once.
TEST(SpecChangeTest, AMistypedStorageClassIsReportedAndItsFixAppliesAtOnce) {
  for (const bool given_up : {false, true}) {
    OperatedCluster cluster(8, 1);
    ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
    cluster.nodes.HoldClaims(true);
    cluster.ChangeSpec([](Json& spec) { spec["storage"]["storageClassName"] = "fsat"; });
    for (int i = 0; i < 10; ++i) cluster.Pass();
    if (given_up) cluster.clock.Advance(std::chrono::minutes(6));
    for (int i = 0; i < 30; ++i) cluster.Pass();
    EXPECT_THAT(kube::Text(cluster.Status(), "/message"),
                testing::HasSubstr("storage class fsat does not exist; create it"));

    cluster.nodes.HoldClaims(false);
    cluster.ChangeSpec([](Json& spec) { spec["storage"]["storageClassName"] = "fast"; });
    const auto has_moved = [&] {
      return cluster.IsReady() && SizesOf(cluster).size() == 1 && ClassOf(cluster, 0) == "fast";
    };
    for (int second = 0; second < 100 && !has_moved(); ++second) cluster.Pass();
    EXPECT_TRUE(has_moved()) << cluster.Trouble();
  }
}

}  // namespace
}  // namespace quorate::op::act
