#include "operator/api/pod_overrides.h"

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

namespace quorate::op::api {
namespace {

using Json = nlohmann::json;

Json Merged(const char* base, const char* more) {
  Json out = Json::parse(base);
  MergePodSpec(out, Json::parse(more));
  return out;
}

TEST(MergePodSpecTest, MapsAreMergedAndOtherValuesReplaced) {
  EXPECT_EQ(Merged(R"({"securityContext":{"fsGroup":1,"runAsUser":2},"tolerations":[{"key":"a"}]})",
                   R"({"securityContext":{"fsGroup":3},"tolerations":[{"key":"b"}]})"),
            Json::parse(R"({"securityContext":{"fsGroup":3,"runAsUser":2},
                            "tolerations":[{"key":"b"}]})"));
  EXPECT_EQ(Merged(R"({"affinity":{"podAntiAffinity":{}},"a":1})", R"({"affinity":null})"),
            Json::parse(R"({"a":1})"));
}

TEST(MergePodSpecTest, ListsAreMergedByTheFieldThatNamesTheirItems) {
  const Json merged = Merged(
      R"({"containers":[{"name":"server","env":[{"name":"A","value":"1"}],
            "volumeMounts":[{"name":"data","mountPath":"/d"}]}],
          "volumes":[{"name":"tmp","emptyDir":{}}]})",
      R"({"containers":[{"name":"proxy","image":"p"},{"name":"server",
            "env":[{"name":"A","value":"2"},{"name":"B","value":"3"}],
            "volumeMounts":[{"name":"keys","mountPath":"/k"}]}],
          "volumes":[{"name":"tmp","hostPath":{"path":"/x"}}]})");
  EXPECT_EQ(merged, Json::parse(
                        R"({"containers":[{"name":"server",
                              "env":[{"name":"A","value":"2"},{"name":"B","value":"3"}],
                              "volumeMounts":[{"name":"data","mountPath":"/d"},
                                              {"name":"keys","mountPath":"/k"}]},
                             {"name":"proxy","image":"p"}],
                            "volumes":[{"name":"tmp","hostPath":{"path":"/x"}}]})"));
}

// What `spec` loses on its way into a member's pod: "path: advice; ...".
std::string Refused(const char* spec) {
  return Describe(MemberPodOverrides({Json::parse(spec).dump()}).refused);
}

TEST(MemberPodPieceTest, WhatMakesAMemberWorkIsLeftOutWithAnAdvice) {
  EXPECT_EQ(Refused(R"({"hostname":"x"})"),
            "spec.pod.spec.hostname: is the member's name for the others; remove it");
  EXPECT_EQ(Refused(R"({"containers":[{"name":"server","args":["--name=x"]}]})"),
            "spec.pod.spec.containers[server].args: is what runs the member; set flags in "
            "spec.config.extraArgs");
  for (const char* spec :
       {R"({"restartPolicy":"Never"})", R"({"nodeName":"n"})", R"({"volumes":[{"name":"data"}]})",
        R"({"activeDeadlineSeconds":1})", R"({"initContainers":[{"name":"restore"}]})",
        R"({"containers":[{"name":"server","image":"x"}]})",
        R"({"containers":[{"name":"server","env":[{"name":"ETCD_FORCE_NEW_CLUSTER"}]}]})",
        R"({"containers":[{"name":"server","ports":[{"containerPort":2379}]}]})",
        R"({"containers":[{"name":"server","volumeMounts":[{"mountPath":"/var/lib"}]}]})",
        R"({"containers":[{"name":"server","volumeMounts":[{"mountPath":"/etc/quorate/tls/"}]}]})",
        R"({"containers":[{"name":"server","livenessProbe":{"exec":{}}}]})"}) {
    EXPECT_NE(Refused(spec), "") << spec;
  }
}

TEST(MemberPodPieceTest, TheRestOfAPieceWithAMistakeIsUsed) {
  const PodOverrides piece = MemberPodOverrides(
      {R"({"hostname":"x","dnsPolicy":"Default","containers":[{"name":"server","image":"x",
          "env":[{"name":"TZ","value":"UTC"},{"name":"ETCDCTL_API","value":"3"}]}]})"});
  EXPECT_EQ(piece.refused.size(), 2u);
  EXPECT_EQ(Json::parse(piece.usable.json),
            Json::parse(R"({"dnsPolicy":"Default","containers":[{"name":"server",
                "env":[{"name":"TZ","value":"UTC"},{"name":"ETCDCTL_API","value":"3"}]}]})"));
}

TEST(StorePodPieceTest, AnotherContainerMustNotKeepThePodFromEnding) {
  const PodOverrides piece = StorePodOverrides(
      {R"({"containers":[{"name":"proxy","image":"p"},{"name":"quoratectl","env":[]}],
           "initContainers":[{"name":"agent","restartPolicy":"Always"}]})"});
  EXPECT_EQ(Describe(piece.refused),
            "spec.pod.spec.containers[\"proxy\"]: would keep the pod from ending; put it into "
            "initContainers, with restartPolicy Always");
  const Json usable = Json::parse(piece.usable.json);
  EXPECT_EQ(usable["containers"].size(), 1u);
  EXPECT_EQ(usable["initContainers"].size(), 1u);
}

}  // namespace
}  // namespace quorate::op::api
