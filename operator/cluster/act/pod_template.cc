#include "operator/cluster/act/pod_template.h"

#include <string>
#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/names.h"
#include "operator/api/pod_overrides.h"

namespace quorate::op::act {
namespace {

using kube::Json;

void MergeInto(Json& pod_spec, const Json& piece) {
  const Json own = pod_spec.value("initContainers", Json::array());
  pod_spec.erase("initContainers");
  api::MergePodSpec(pod_spec, piece);
  for (const Json& container : own) pod_spec["initContainers"].push_back(container);
}

// A constraint without a selector would count no pods at all.
void SpreadMembers(Json& pod) {
  const auto constraints = pod["spec"].find("topologySpreadConstraints");
  if (constraints == pod["spec"].end() || !constraints->is_array()) return;
  const Json& labels = pod["metadata"]["labels"];
  Json members = Json::object();
  for (const std::string_view key : {api::kLabelClusterUid, api::kLabelComponent}) {
    members[std::string(key)] = labels[std::string(key)];
  }
  for (Json& constraint : *constraints) {
    if (constraint.is_object()) {
      constraint.emplace("labelSelector", Json{{"matchLabels", members}});
    }
  }
}

}  // namespace

void AddPodTemplate(const api::ClusterSpec& spec, Json& pod) {
  const api::PodOverrides piece = api::MemberPodOverrides(spec.pod.spec);
  if (piece.usable.json.empty()) return;
  MergeInto(pod["spec"], ParseJson(piece.usable.json));
  SpreadMembers(pod);
}

void AddPodTemplate(const api::BackupStoreSpec& store, Json& pod) {
  const auto add = [&](const char* place, const api::Labels& more) {
    for (const auto& [key, value] : more) pod["metadata"][place].emplace(key, value);
  };
  add("labels", store.pod.labels);
  add("annotations", store.pod.annotations);
  const api::PodOverrides piece = api::StorePodOverrides(store.pod.spec);
  if (piece.usable.json.empty()) return;
  Json more = ParseJson(piece.usable.json);
  const auto containers = more.find("containers");
  if (containers != more.end() && containers->is_array() && !containers->empty()) {
    // Only the quoratectl container remains.
    containers->front()["name"] = pod["spec"]["containers"][0]["name"];
  }
  MergeInto(pod["spec"], more);
}

}  // namespace quorate::op::act
