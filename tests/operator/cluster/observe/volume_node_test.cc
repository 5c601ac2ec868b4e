// A volume's node is found by its labels. The label kubernetes.io/hostname may differ from the
// node's name. Confusing the two would remove a healthy member on a local volume when its node is
// drained for longer than the grace period.
#include "operator/cluster/observe/volume_node.h"

#include <gtest/gtest.h>

namespace quorate::op::observe {
namespace {

using kube::Json;

Json Node(const char* name, const char* labels) {
  Json node;
  node["metadata"] = {{"name", name}, {"labels", Json::parse(labels)}};
  return node;
}

Json Volume(const char* terms, const char* source = "csi") {
  Json volume;
  volume["spec"][source] = Json::object();
  volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"] = Json::parse(terms);
  return volume;
}

TEST(VolumeNodeTest, ANodeIsFoundByItsLabelNotByItsName) {
  const Json volume = Volume(R"([{"matchExpressions":[
      {"key":"kubernetes.io/hostname","operator":"In","values":["worker-a.example"]}]}])",
                             "local");
  EXPECT_TRUE(IsNodeLocal(volume));
  EXPECT_TRUE(
      MayBeUsedOn(volume, Node("node1", R"({"kubernetes.io/hostname":"worker-a.example"})")));
  EXPECT_FALSE(MayBeUsedOn(volume, Node("worker-a.example", R"({"kubernetes.io/hostname":"b"})")));
}

TEST(VolumeNodeTest, EveryRequirementOfATermHoldsAndAnyTermIsEnough) {
  const Json volume = Volume(R"([
      {"matchExpressions":[{"key":"disk","operator":"In","values":["ssd"]},
                           {"key":"old","operator":"DoesNotExist"},
                           {"key":"slot","operator":"Gt","values":["3"]}]},
      {"matchFields":[{"key":"metadata.name","operator":"In","values":["node7"]}]},
      {}])");
  EXPECT_TRUE(MayBeUsedOn(volume, Node("a", R"({"disk":"ssd","slot":"4"})")));
  EXPECT_FALSE(MayBeUsedOn(volume, Node("a", R"({"disk":"ssd","slot":"3"})")));
  EXPECT_FALSE(MayBeUsedOn(volume, Node("a", R"({"disk":"ssd","slot":"4","old":""})")));
  EXPECT_TRUE(MayBeUsedOn(volume, Node("node7", "{}")));
  EXPECT_FALSE(MayBeUsedOn(volume, Node("a", "{}"))) << "an empty term selects nothing";
}

TEST(VolumeNodeTest, AVolumeOfAZoneIsNotLostWithItsNodes) {
  EXPECT_FALSE(IsNodeLocal(Volume(R"([{"matchExpressions":[
      {"key":"topology.kubernetes.io/zone","operator":"In","values":["a"]}]}])")));
  EXPECT_TRUE(IsNodeLocal(Volume(R"([{"matchExpressions":[
      {"key":"topology.topolvm.io/node","operator":"In","values":["n1"]}]}])")));
  EXPECT_FALSE(IsNodeLocal(Json::parse(R"({"spec":{"nfs":{}}})")));
}

}  // namespace
}  // namespace quorate::op::observe
