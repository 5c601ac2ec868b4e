#include "operator/cluster/observe/member_nodes.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "operator/api/pod_overrides.h"
#include "operator/cluster/observe/facts.h"
#include "operator/cluster/observe/volume_node.h"
#include "operator/cluster/plan/failure_domain.h"

namespace quorate::op::observe {
namespace {

using kube::Json;

// Taints such as "node.kubernetes.io/not-ready", which are temporary.
constexpr const char* kTransientTaintPrefix = "node.kubernetes.io/";
// Set by Karpenter (since and before 1.0) and by Cluster Autoscaler, which do not cordon nodes.
constexpr std::array<std::string_view, 3> kDrainTaints = {
    "karpenter.sh/disrupted", "karpenter.sh/disruption", "ToBeDeletedByClusterAutoscaler"};

bool Tolerates(const api::Toleration& toleration, const Json& taint) {
  const std::string effect = kube::Text(taint, "/effect");
  if (!toleration.effect.empty() && toleration.effect != effect) return false;
  const bool exists = toleration.op == "Exists";
  if (toleration.key.empty()) return exists;
  return toleration.key == kube::Text(taint, "/key") &&
         (exists || toleration.value == kube::Text(taint, "/value"));
}

bool AnnouncesDrain(const Json& taint) {
  return std::ranges::count(kDrainTaints, kube::Text(taint, "/key")) > 0;
}

bool IsTransient(const Json& taint) {
  return kube::Text(taint, "/key").starts_with(kTransientTaintPrefix) || AnnouncesDrain(taint);
}

bool RepelsMembers(const api::SchedulingSpec& scheduling, const Json& taint) {
  if (kube::Text(taint, "/effect") == "PreferNoSchedule") return false;
  if (IsTransient(taint)) return false;
  return std::ranges::none_of(scheduling.tolerations, [&](const api::Toleration& toleration) {
    return Tolerates(toleration, taint);
  });
}

// spec.pod.spec may keep the members in one zone on purpose.
bool IsSelectedBy(const Json& pod_spec, const Json& node) {
  const Json* required =
      kube::Find(pod_spec, "/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution");
  return (required == nullptr || MatchesNodeSelector(*required, node)) &&
         std::ranges::all_of(kube::TextMap(pod_spec, "/nodeSelector"), [&](const auto& label) {
           return kube::Label(node, label.first) == label.second;
         });
}

// The allowedTopologies of the class that a new member's volume gets; null if it has none, or
// cannot be read.
Json FindAllowedTopologies(const plan::Desired& desired, kube::Reader& reader,
                           const plan::Observed& observed) {
  std::string name = desired.spec().storage.storage_class_name.value_or("");
  for (const plan::Slot& slot : observed.slots) {
    if (name.empty() && slot.volume) name = slot.volume->storage_class;
  }
  if (name.empty()) return {};
  const auto found = reader.Get(kube::resources::kStorageClasses, {"", name});
  return found.ok() ? found->value("allowedTopologies", Json()) : Json();
}

bool IsInTopologies(const Json& terms, const Json& node) {
  const auto matches = [&](const Json& expression) {
    const Json value = kube::Label(node, kube::Text(expression, "/key"));
    const Json values = expression.value("values", Json::array());
    return std::ranges::find(values, value) != values.end();
  };
  return terms.empty() || std::ranges::any_of(terms, [&](const Json& term) {
           return std::ranges::all_of(term.value("matchLabelExpressions", Json::array()), matches);
         });
}

}  // namespace

bool IsCordoned(const Json& node) {
  if (kube::Flag(node, "/spec/unschedulable") || kube::IsDeleting(node)) return true;
  const Json* taints = kube::Find(node, "/spec/taints");
  return taints != nullptr && taints->is_array() && std::ranges::any_of(*taints, AnnouncesDrain);
}

bool MayRunMembers(const api::SchedulingSpec& scheduling, const Json& node) {
  const Json* labels = kube::Find(node, "/metadata/labels");
  const bool selected = std::ranges::all_of(scheduling.node_selector, [&](const auto& wanted) {
    return labels != nullptr && labels->contains(wanted.first) &&
           kube::Label(node, wanted.first) == wanted.second;
  });
  const Json* taints = kube::Find(node, "/spec/taints");
  if (!selected || taints == nullptr || !taints->is_array()) return selected;
  return std::ranges::none_of(*taints,
                              [&](const Json& taint) { return RepelsMembers(scheduling, taint); });
}

bool AcceptsMemberPods(const api::SchedulingSpec& scheduling, const Json& node) {
  if (!MayRunMembers(scheduling, node) || IsCordoned(node)) return false;
  if (NodeSilentSince(node) || !NodeProblem(node).empty()) return false;
  const Json* taints = kube::Find(node, "/spec/taints");
  return taints == nullptr || !taints->is_array() || std::ranges::none_of(*taints, IsTransient);
}

Status CountNodes(const plan::Desired& desired, kube::Reader& reader, plan::Observed& observed) {
  constexpr std::int32_t kFewMembers = 2;
  constexpr std::int32_t kEnoughNodes = 9;  // for the largest cluster
  std::set<std::string> used;
  std::map<std::string, int> zones;
  bool crowded = false;
  for (const plan::Slot& slot : observed.slots) {
    if (!slot.pod || slot.pod->node.empty()) continue;
    crowded |= !used.insert(slot.pod->node).second;
    crowded |= !slot.pod->zone.empty() && 2 * ++zones[slot.pod->zone] >= desired.spec().replicas;
  }
  if (!crowded && (used.empty() || desired.spec().replicas > kFewMembers)) return {};
  const Json pod = api::UsableMemberPodSpec(desired.spec().pod.spec);
  const api::SchedulingSpec& scheduling = desired.spec().scheduling;
  std::optional<Json> topologies;  // read only if there is another zone, because it is not cached
  for (const kube::ObjectPtr& node : TRY(reader.List(kube::resources::kNodes, "", ""))) {
    const std::string zone = kube::Label(*node, plan::kLabelZone);
    const bool is_new_zone = !zone.empty() && !observed.free_zones.contains(zone);
    if (observed.free_nodes >= kEnoughNodes && !is_new_zone) continue;
    if (!MayRunMembers(scheduling, *node)) continue;
    ++observed.member_nodes;
    if (!AcceptsMemberPods(scheduling, *node) || used.contains(kube::Name(*node))) continue;
    ++observed.free_nodes;
    if (!is_new_zone || !IsSelectedBy(pod, *node)) continue;
    if (!topologies && !zones.contains(zone))
      topologies = FindAllowedTopologies(desired, reader, observed);
    if (zones.contains(zone) || IsInTopologies(*topologies, *node))
      observed.free_zones.insert(zone);
  }
  return {};
}

}  // namespace quorate::op::observe
