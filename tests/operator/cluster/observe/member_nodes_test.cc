// Which nodes could run members. A warning that suggests a better node must not count a control
// plane node that accepts no other pods.
#include "operator/cluster/observe/member_nodes.h"

#include <gtest/gtest.h>

namespace quorate::op::observe {
namespace {

using kube::Json;

Json NodeWith(const char* taints) {
  Json node;
  node["metadata"]["labels"] = {{"disk", "ssd"}};
  node["spec"]["taints"] = Json::parse(taints);
  return node;
}

TEST(MemberNodesTest, ATaintKeepsMembersAwayUnlessTheSpecToleratesIt) {
  const Json node = NodeWith(R"([{"key":"dedicated","value":"db","effect":"NoSchedule"}])");
  api::SchedulingSpec scheduling;
  EXPECT_FALSE(MayRunMembers(scheduling, node));
  scheduling.tolerations = {{"dedicated", "", "db", "NoSchedule", {}}};
  EXPECT_TRUE(MayRunMembers(scheduling, node));
  scheduling.tolerations = {{"dedicated", "", "web", "", {}}};
  EXPECT_FALSE(MayRunMembers(scheduling, node));
  scheduling.tolerations = {{"", "Exists", "", "", {}}};
  EXPECT_TRUE(MayRunMembers(scheduling, node));
}

TEST(MemberNodesTest, TemporaryTaintsAndPreferencesDoNotCount) {
  EXPECT_TRUE(MayRunMembers({}, NodeWith(R"([
      {"key":"node.kubernetes.io/unschedulable","effect":"NoSchedule"},
      {"key":"spot","effect":"PreferNoSchedule"}])")));
}

TEST(MemberNodesTest, AnAutoscalersTaintAndADeletionCountAsACordon) {
  Json deleted = NodeWith("[]");
  EXPECT_FALSE(IsCordoned(deleted));
  deleted["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z";
  for (const Json& node :
       {deleted, NodeWith(R"([{"key":"karpenter.sh/disrupted","effect":"NoSchedule"}])"),
        NodeWith(R"([{"key":"ToBeDeletedByClusterAutoscaler","effect":"NoSchedule"}])")}) {
    EXPECT_TRUE(IsCordoned(node)) << node;
    EXPECT_FALSE(AcceptsMemberPods({}, node)) << node;
    EXPECT_TRUE(MayRunMembers({}, node)) << "it still counts, so the PodDisruptionBudget stays";
  }
}

TEST(MemberNodesTest, TheNodeSelectorMustMatch) {
  api::SchedulingSpec scheduling;
  scheduling.node_selector = {{"disk", "ssd"}};
  EXPECT_TRUE(MayRunMembers(scheduling, NodeWith("[]")));
  scheduling.node_selector["zone"] = "a";
  EXPECT_FALSE(MayRunMembers(scheduling, NodeWith("[]")));
}

}  // namespace
}  // namespace quorate::op::observe
