#include "operator/controllers/cluster/uninstall_guard.h"

#include <string>

#include "operator/api/cluster_identity.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/kube/adopt.h"

namespace quorate::op::controllers::cluster {

Status SyncUninstallGuard(kube::Client& live, kube::Reader& cached,
                          const api::EtcdCluster& cluster) {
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
  if (!guards.empty()) return kube::Adopt(live, budgets, *guards.front(), owner);
  kube::Json guard = kube::MakeObject(budgets, {meta.namespace_name, meta.name + "." + kComponent});
  guard["metadata"]["labels"] = api::ClusterLabels(meta.name, api::IdentityOf(cluster));
  guard["metadata"]["labels"][std::string(api::kLabelComponent)] = kComponent;
  guard["metadata"]["ownerReferences"] = kube::Json::array({owner});
  guard["spec"]["maxUnavailable"] = 1;
  TRY(live.Apply(budgets, guard, {}));
  return {};
}

}  // namespace quorate::op::controllers::cluster
