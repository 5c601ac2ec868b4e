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

TEST(MergePodSpecTest, ListsAreMergedByTheirMergeKey) {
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

// The fields of `spec` that are removed for a member's pod, as "path: advice; ...".
std::string Refused(const char* spec) {
  return Describe(MemberPodOverrides({Json::parse(spec).dump()}).refused);
}

TEST(MemberPodOverridesTest, FieldsThatTheMemberNeedsAreRemovedWithAdvice) {
  EXPECT_EQ(Refused(R"({"hostname":"x"})"),
            "spec.pod.spec.hostname: determines the member's DNS name; remove it");
  EXPECT_EQ(Refused(R"({"containers":[{"name":"server","args":["--name=x"]}]})"),
            "spec.pod.spec.containers[server].args: is set by the operator; set flags in "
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

TEST(MemberPodOverridesTest, ValidFieldsAreUsedDespiteInvalidOnes) {
  const PodOverrides overrides = MemberPodOverrides(
      {R"({"hostname":"x","dnsPolicy":"Default","containers":[{"name":"server","image":"x",
          "env":[{"name":"TZ","value":"UTC"},{"name":"ETCDCTL_API","value":"3"}]}]})"});
  EXPECT_EQ(overrides.refused.size(), 2u);
  EXPECT_EQ(Json::parse(overrides.usable.json),
            Json::parse(R"({"dnsPolicy":"Default","containers":[{"name":"server",
                "env":[{"name":"TZ","value":"UTC"},{"name":"ETCDCTL_API","value":"3"}]}]})"));
}

TEST(MemberPodOverridesTest, AWrongTypeMakesThemUnusableUnlessItsFieldIsIgnored) {
  const PodOverrides wrong = MemberPodOverrides({R"({"containers":[{"name":"server",
      "env":[{"name":"ETCD_NAME"},{"name":"PORT","value":80}]}]})"});
  EXPECT_EQ(wrong.usable.json, "");
  EXPECT_EQ(Describe(wrong.refused),
            "spec.pod.spec.containers[0].env[1].value: must be a string, not a number; quote it");
  const PodOverrides ignored =
      MemberPodOverrides({R"({"containers":[{"name":"server","args":1}]})"});
  EXPECT_EQ(ignored.usable.json, R"({"containers":[{"name":"server"}]})");
}

TEST(StorePodOverridesTest, RejectsAContainerThatWouldPreventCompletion) {
  const PodOverrides overrides = StorePodOverrides(
      {R"({"containers":[{"name":"proxy","image":"p"},{"name":"quoratectl","env":[]}],
           "initContainers":[{"name":"agent","restartPolicy":"Always"}]})"});
  EXPECT_EQ(Describe(overrides.refused),
            "spec.pod.spec.containers[\"proxy\"]: would prevent the pod from completing; move it "
            "to initContainers with restartPolicy Always");
  const Json usable = Json::parse(overrides.usable.json);
  EXPECT_EQ(usable["containers"].size(), 1u);
  EXPECT_EQ(usable["initContainers"].size(), 1u);
}

}  // namespace
}  // namespace quorate::op::api
