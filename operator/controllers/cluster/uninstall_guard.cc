#include "operator/controllers/cluster/uninstall_guard.h"

#include <string>

#include "foundation/base/json_text.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/kube/adopt.h"

namespace quorate::op::controllers::cluster {
namespace {

// Only the PVCs outlive a release, so they tell the next install whether the chart passed common
// labels on. Their own labels do not show that if the release had none. Chart 0.3 passed none on,
// and wrote neither annotation.
Status RecordInheritance(kube::Client& live, kube::Reader& cached, const api::ObjectMeta& meta) {
  constexpr const char* kAnnotation = "helm.quorate.dev/inherit-metadata";
  const kube::Resource& claims = kube::resources::kPersistentVolumeClaims;
  const auto found = meta.annotations.find("helm.quorate.dev/release");
  const bool has_record = found != meta.annotations.end();
  if (!has_record && !meta.annotations.contains("helm.quorate.dev/use-global")) return {};
  const bool withholds = has_record && ParseJson(found->second).contains("inheritMetadata");
  const std::string value = withholds ? "false" : "true";
  const std::string selector = std::string(api::kLabelCluster) + "=" + meta.name;
  for (const kube::ObjectPtr& claim : TRY(cached.List(claims, meta.namespace_name, selector))) {
    if (kube::Annotation(*claim, kAnnotation) == value) continue;
    kube::Json patch;
    patch["metadata"]["annotations"][kAnnotation] = value;
    const auto patched =
        live.Patch(claims, kube::RefOf(*claim), kube::PatchType::kMerge, patch, {});
    if (!patched.ok() && !kube::IsNotFound(patched.error())) return patched.error();
  }
  return {};
}

Status SyncGuardObject(kube::Client& live, kube::Reader& cached, const api::EtcdCluster& cluster) {
  constexpr const char* kComponent = "deletion-protection";
  const kube::Resource& budgets = kube::resources::kPodDisruptionBudgets;
  const api::ObjectMeta& meta = cluster.meta;
  const auto manager = meta.labels.find(std::string(api::kLabelManagedBy));
  const bool wanted = cluster.spec.deletion_protection && !meta.deleted &&
                      manager != meta.labels.end() && manager->second == "Helm";
  const auto guards = TRY(cached.List(budgets, meta.namespace_name,
                                      std::string(api::kLabelCluster) + "=" + meta.name + "," +
                                          std::string(api::kLabelComponent) + "=" + kComponent));
  if (!wanted) {
    if (guards.empty()) return {};
    // The policy admits a deletion that names the UID, as the garbage collector's also does.
    return live.Delete(budgets, kube::RefOf(*guards.front()), {.uid = kube::Uid(*guards.front())});
  }
  const kube::Json owner =
      kube::OwnerReference(kube::resources::kEtcdClusters, api::ToJson(cluster));
  if (!guards.empty()) {
    TRY(kube::Adopt(live, budgets, *guards.front(), owner));
    if (kube::Find(*guards.front(), "/spec/selector") != nullptr) return {};
  }
  kube::Json guard = kube::MakeObject(budgets, {meta.namespace_name, meta.name + "." + kComponent});
  guard["metadata"]["labels"] = api::ClusterLabels(meta.name, api::IdentityOf(cluster));
  guard["metadata"]["labels"][std::string(api::kLabelComponent)] = kComponent;
  guard["metadata"]["ownerReferences"] = kube::Json::array({owner});
  guard["spec"]["maxUnavailable"] = 1;
  // No pod has this label. Kyverno's policies for budgets fail on one without a selector.
  guard["spec"]["selector"]["matchLabels"][std::string(api::kLabelComponent)] = kComponent;
  TRY(live.Apply(budgets, guard, {}));
  return {};
}

}  // namespace

Status SyncUninstallGuard(kube::Client& live, kube::Reader& cached,
                          const api::EtcdCluster& cluster) {
  TRY(SyncGuardObject(live, cached, cluster));
  return RecordInheritance(live, cached, cluster.meta);
}

}  // namespace quorate::op::controllers::cluster
