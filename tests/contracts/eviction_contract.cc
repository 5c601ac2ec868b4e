// An eviction deletes a pod unless its PodDisruptionBudget forbids it.
#include <gtest/gtest.h>

#include "operator/kube/eviction.h"
#include "tests/contracts/kube_contract.h"

namespace quorate::test {
namespace {

using op::kube::Json;
using op::kube::Reason;
namespace resources = op::kube::resources;

// A pod that the API server sees as ready on a node.
Json PutServingPod(KubeWorld& world, const std::string& name) {
  Json pod = op::kube::MakeObject(resources::kPods, {world.ns, name});
  pod["metadata"]["labels"]["app"] = "a";
  pod["spec"] = {{"nodeName", "n"}, {"containers", {{{"name", "main"}, {"image", "none"}}}}};
  EXPECT_TRUE(world.client.Create(resources::kPods, pod).ok());
  const Json ready{{"phase", "Running"},
                   {"conditions", Json::array({{{"type", "Ready"}, {"status", "True"}}})}};
  op::kube::PatchOptions options;
  options.subresource = "status";
  const auto served = world.client.Patch(resources::kPods, {world.ns, name},
                                         op::kube::PatchType::kMerge, {{"status", ready}}, options);
  EXPECT_TRUE(served.ok()) << served.error().message;
  return served.ok() ? *served : Json();
}

}  // namespace

void EvictionsObeyTheBudget(KubeWorld& world) {
  const Json pod = PutServingPod(world, "a");
  Json budget = op::kube::MakeObject(resources::kPodDisruptionBudgets, {world.ns, "b"});
  budget["spec"] = {{"minAvailable", 1}, {"selector", {{"matchLabels", {{"app", "a"}}}}}};
  ASSERT_TRUE(world.client.Create(resources::kPodDisruptionBudgets, budget).ok());
  const Status refused = op::kube::Evict(world.client, {world.ns, "a"}, op::kube::Uid(pod));
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(op::kube::ReasonOf(refused.error()), Reason::kTooManyRequests)
      << refused.error().message;
  ASSERT_TRUE(world.client.Delete(resources::kPodDisruptionBudgets, {world.ns, "b"}, {}).ok())
      << "the refusal stops no other request";
  const Status another = op::kube::Evict(world.client, {world.ns, "a"}, "another");
  ASSERT_FALSE(another.ok());
  EXPECT_TRUE(op::kube::IsConflict(another.error())) << another.error().message;
  const Status evicted = op::kube::Evict(world.client, {world.ns, "a"}, op::kube::Uid(pod));
  EXPECT_TRUE(evicted.ok()) << evicted.error().message;
  const auto ending = world.client.Get(resources::kPods, {world.ns, "a"});
  EXPECT_TRUE(ending.ok() && op::kube::IsDeleting(*ending));
  const Status none = op::kube::Evict(world.client, {world.ns, "nobody"}, "");
  EXPECT_TRUE(!none.ok() && op::kube::IsNotFound(none.error()));
}

}  // namespace quorate::test
