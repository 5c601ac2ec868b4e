// spec.pod.spec of a cluster and of a backup store, as their pods have it.
#include "operator/cluster/act/pod_template.h"

#include <gtest/gtest.h>

#include <string>

#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;

Json Named(const Json& list, const std::string& name) {
  for (const Json& one : list) {
    if (one.value("name", "") == name) return one;
  }
  return {};
}

TEST(PodTemplateTest, MembersRollToPodsWithASidecarAndKeepServing) {
  OperatedCluster cluster(7);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const Json piece = Json::parse(R"({
      "serviceAccountName":"db",
      "initContainers":[{"name":"agent","image":"agent:1","restartPolicy":"Always"}],
      "containers":[{"name":"proxy","image":"proxy:1"},
                    {"name":"server","env":[{"name":"TZ","value":"UTC"}],"image":"mine:1"}],
      "topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"rack",
                                    "whenUnsatisfiable":"DoNotSchedule"}]})");
  cluster.ChangeSpec([&](Json& spec) { spec["pod"]["spec"] = piece; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  ASSERT_EQ(cluster.MemberNames().size(), 3u);
  for (const std::string& name : cluster.MemberNames()) {
    const Json pod = cluster.Pod(name);
    const Json& spec = pod["spec"];
    EXPECT_EQ(spec["serviceAccountName"], "db");
    EXPECT_EQ(spec["initContainers"][0]["name"], "agent");
    EXPECT_EQ(spec["containers"].size(), 2u);
    EXPECT_EQ(spec["containers"][0]["image"], "registry/quorate:0.1.0") << "the member's own";
    EXPECT_EQ(Named(spec["containers"][0]["env"], "TZ")["value"], "UTC");
    const Json& racks = spec["topologySpreadConstraints"][1];
    EXPECT_EQ(racks["topologyKey"], "rack");
    EXPECT_TRUE(racks["labelSelector"]["matchLabels"].contains("quorate.dev/cluster-uid"));
  }
  const std::string status = cluster.Status().dump();
  EXPECT_NE(status.find("SpecPartlyIgnored"), std::string::npos);
  EXPECT_NE(status.find("follows the version; set spec.image"), std::string::npos);
}

TEST(PodTemplateTest, InitContainersOfTheSpecComeBeforeTheOperatorsOwn) {
  api::ClusterSpec spec;
  spec.pod.spec.json = R"({"initContainers":[{"name":"agent"}]})";
  Json pod = {{"metadata", {{"labels", Json::object()}}},
              {"spec", {{"initContainers", {{{"name", "restore"}}}}}}};
  AddPodTemplate(spec, pod);
  EXPECT_EQ(pod["spec"]["initContainers"], Json::parse(R"([{"name":"agent"},{"name":"restore"}])"));
}

TEST(PodTemplateTest, AStoresPodSpecAppliesToEveryPodThatUsesIt) {
  api::BackupStoreSpec store;
  store.pod.annotations = {{"sidecar.istio.io/inject", "false"}};
  store.pod.spec.json = R"({"tolerations":[{"key":"backup"}],
      "containers":[{"name":"quoratectl","env":[{"name":"TZ","value":"UTC"}]}]})";
  Json pod = {{"metadata", {{"annotations", {{"a", "b"}}}}},
              {"spec",
               {{"tolerations", {{{"key", "members"}}}},
                {"containers", {{{"name", "archive"}, {"env", Json::array()}}}}}}};
  AddPodTemplate(store, pod);
  EXPECT_EQ(pod["metadata"]["annotations"].size(), 2u);
  EXPECT_EQ(pod["spec"]["tolerations"], Json::parse(R"([{"key":"backup"}])"));
  ASSERT_EQ(pod["spec"]["containers"].size(), 1u);
  EXPECT_EQ(pod["spec"]["containers"][0]["env"][0]["name"], "TZ");
}

}  // namespace
}  // namespace quorate::op::act
