#include "operator/cluster/act/admission.h"

#include <gtest/gtest.h>

namespace quorate::op::act {
namespace {

using kube::Json;

Json Pod(const char* resources) {
  Json pod;
  pod["spec"]["containers"] =
      Json::array({{{"name", "server"}, {"resources", Json::parse(resources)}}});
  return pod;
}

// The text is the API server's (tests/contracts asks the real one).
std::string Exceeded(const std::string& lists) {
  return "create pods db/a-1: pods \"a-1\" is forbidden: exceeded quota: q, " + lists;
}

TEST(AdmissionTest, AQuotaThatOnlyTheRunningPodFillsDoesNotBlock) {
  const Json present = Pod(R"({"requests":{"memory":"256Mi"},"limits":{"cpu":"500m"}})");
  EXPECT_TRUE(
      FitsInQuotaWithout(present, Exceeded("requested: pods=1, used: pods=3, limited: pods=3")));
  EXPECT_TRUE(FitsInQuotaWithout(
      present, Exceeded("requested: limits.cpu=500m,pods=1, used: limits.cpu=1500m,pods=3, "
                        "limited: limits.cpu=1500m,pods=3")));
}

TEST(AdmissionTest, AnEditThatExceedsTheQuotaBlocks) {
  const Json present = Pod(R"({"requests":{"memory":"256Mi"}})");
  EXPECT_TRUE(FitsInQuotaWithout(present, Exceeded("requested: requests.memory=512Mi, used: "
                                                   "requests.memory=768Mi, limited: "
                                                   "requests.memory=1Gi")));
  EXPECT_FALSE(FitsInQuotaWithout(present, Exceeded("requested: requests.memory=513Mi, used: "
                                                    "requests.memory=768Mi, limited: "
                                                    "requests.memory=1Gi")));
}

TEST(AdmissionTest, EveryOtherRejectionBlocks) {
  const Json present = Pod("{}");
  for (const char* text :
       {"pods \"a\" is forbidden: failed quota: q: must specify limits.cpu for: server",
        "pods \"a\" is forbidden: violates PodSecurity \"restricted:latest\"",
        "pods \"a\" is forbidden: exceeded quota: q, in words of a later version", ""}) {
    EXPECT_FALSE(FitsInQuotaWithout(present, text)) << text;
  }
}

}  // namespace
}  // namespace quorate::op::act
