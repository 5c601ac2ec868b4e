#include "operator/cluster/observe/network_policy.h"

#include <gtest/gtest.h>

#include <string>

namespace quorate::op::observe {
namespace {

using kube::Json;

api::EtcdCluster Guarded(std::vector<api::NetworkPeerSpec> clients) {
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.meta.uid = "u";
  cluster.spec.network_policy = {true, std::move(clients)};
  return cluster;
}

// Who may connect to this port; null: everybody.
Json MayConnect(const Json& policy, int port) {
  for (const Json& rule : policy["ingress"]) {
    if (rule["ports"][0]["port"] == port) return rule.value("from", Json());
  }
  return "nobody";
}

const Json kMembers = Json::parse(R"({"matchLabels":
    {"quorate.dev/cluster-uid":"u","app.kubernetes.io/component":"member"}})");
const Json kOwnPods = Json::parse(R"({"podSelector":
    {"matchLabels":{"app.kubernetes.io/managed-by":"quorate-operator"}}})");
const Json kOperator = Json::parse(R"({
    "namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"ops"}},
    "podSelector":{"matchLabels":
        {"app.kubernetes.io/component":"operator","app.kubernetes.io/part-of":"quorate"}}})");

TEST(NetworkPolicyTest, WithoutClientsEveryPodOfTheNamespaceMayUseTheClientPort) {
  const Json policy = NetworkPolicySpecOf(Guarded({}), "ops", false);
  EXPECT_EQ(policy["podSelector"], kMembers);
  EXPECT_EQ(policy["policyTypes"], Json::array({"Ingress"}));
  EXPECT_EQ(MayConnect(policy, 2379),
            Json::array({kOwnPods, kOperator, {{"podSelector", Json::object()}}}));
  EXPECT_EQ(MayConnect(policy, 2380), Json::array({{{"podSelector", kMembers}}}));
  EXPECT_EQ(MayConnect(policy, 2381), Json());
}

TEST(NetworkPolicyTest, ClientsAreNamedByLabelsOrAddresses) {
  const Json policy = NetworkPolicySpecOf(
      Guarded({{{{"app", "shop"}}, {}, ""}, {{}, {{"team", "shop"}}, ""}, {{}, {}, "10.0.0.0/8"}}),
      "ops", false);
  EXPECT_EQ(MayConnect(policy, 2379),
            Json::array({kOwnPods,
                         kOperator,
                         {{"podSelector", {{"matchLabels", {{"app", "shop"}}}}}},
                         {{"podSelector", Json::object()},
                          {"namespaceSelector", {{"matchLabels", {{"team", "shop"}}}}}},
                         {{"ipBlock", {{"cidr", "10.0.0.0/8"}}}}}));
}

TEST(NetworkPolicyTest, ForeignMembersReachThePeerPort) {
  EXPECT_EQ(MayConnect(NetworkPolicySpecOf(Guarded({}), "ops", true), 2380), Json());
}

}  // namespace
}  // namespace quorate::op::observe
