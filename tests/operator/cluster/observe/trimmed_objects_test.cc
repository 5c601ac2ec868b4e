// The cache's trimmed objects give the same facts as the API server's whole ones.
#include <gtest/gtest.h>

#include "operator/cluster/observe/facts.h"
#include "operator/cluster/observe/member_nodes.h"
#include "operator/runtime/trim.h"

namespace quorate::op::observe {
namespace {

using kube::Json;

Json Trimmed(const kube::Resource& resource, Json object) {
  runtime::Trim(resource, object);
  EXPECT_EQ(object.dump().find("unused"), std::string::npos) << object;
  return object;
}

TEST(TrimmedObjectsTest, APodKeepsItsFacts) {
  Json pod = Json::parse(R"({
    "metadata": {"name": "a", "uid": "u", "managedFields": [{"manager": "unused"}],
      "annotations": {"quorate.dev/server": "Etcd", "quorate.dev/start": "restore"}},
    "spec": {"nodeName": "n", "volumes": [{"name": "unused"}], "containers": [{"name": "server",
      "image": "etcd:v3.6.0", "args": ["--quota-backend-bytes=9"], "env": [{"name": "unused"}]}]}})");
  for (const char* state :
       {R"({"phase": "Failed", "reason": "Evicted", "message": "no space"})",
        R"({"conditions": [{"type": "PodScheduled", "status": "False", "message": "full"}]})",
        R"({"conditions": [{"type": "unused"},
               {"type": "Ready", "status": "True", "lastTransitionTime": "2026-01-01T00:00:00Z"}]})",
        R"({"containerStatuses": [{"name": "server", "image": "i", "imageID": "sha",
               "state": {"waiting": {"reason": "ErrImagePull"}}, "containerID": "unused"}]})",
        R"({"containerStatuses": [{"name": "server", "restartCount": 2,
               "lastState": {"terminated": {"exitCode": 137, "reason": "OOMKilled"}}}]})",
        R"({"initContainerStatuses": [{"name": "restore", "restartCount": 3,
               "lastState": {"terminated": {"exitCode": 1, "message": "damaged"}}}]})"}) {
    pod["status"] = Json::parse(state);
    const Json cached = Trimmed(kube::resources::kPods, pod);
    EXPECT_TRUE(PodFactsOf(cached) == PodFactsOf(pod)) << state;
    EXPECT_EQ(OriginOf(cached).pulled, OriginOf(pod).pulled) << state;
  }
}

TEST(TrimmedObjectsTest, ANodeKeepsItsFacts) {
  api::SchedulingSpec scheduling;
  scheduling.node_selector = {{"pool", "db"}};
  for (const char* change :
       {R"({})", R"({"spec": {"unschedulable": true}})",
        R"({"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"}})",
        R"({"spec": {"taints": [{"key": "gpu", "effect": "NoSchedule"}]}})",
        R"({"status": {"conditions": [{"type": "Ready", "status": "False", "message": "x"}]}})",
        R"({"status": {"conditions": [{"type": "unused"}, {"type": "Ready", "status": "Unknown",
               "lastTransitionTime": "2026-01-01T00:00:00Z"}]}})"}) {
    Json node = Json::parse(R"({"status": {"images": [{"names": ["unused"]}]},
      "metadata": {"name": "n", "labels": {"pool": "db"}, "annotations": {"unused": ""}}})");
    node.merge_patch(Json::parse(change));
    const Json cached = Trimmed(kube::resources::kNodes, node);
    EXPECT_EQ(AcceptsMemberPods(scheduling, cached), AcceptsMemberPods(scheduling, node)) << change;
    EXPECT_EQ(NodeSilentSince(cached), NodeSilentSince(node)) << change;
    EXPECT_EQ(NodeProblem(cached), NodeProblem(node)) << change;
  }
}

}  // namespace
}  // namespace quorate::op::observe
