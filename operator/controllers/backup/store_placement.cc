#include "operator/controllers/backup/store_placement.h"

#include "operator/api/names.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers::backup {

Result<bool> IsStoreOnPvc(kube::Reader& cached, const kube::ObjectRef& store) {
  const auto object = TRY(kube::FindObject(cached, kube::resources::kEtcdBackupStores, store));
  return object && kube::Find(*object, "/spec/pvc") != nullptr;
}

// Not required, because the archiver may be absent, and most such PVCs are ReadWriteMany.
Status PreferArchiverNode(kube::Reader& cached, const api::EtcdCluster& cluster,
                          const std::string& store, JobSpec& job) {
  if (!cluster.spec.archive || !TRY(IsStoreOnPvc(cached, {cluster.meta.namespace_name, store})))
    return {};
  kube::Json term{{"topologyKey", "kubernetes.io/hostname"}};
  term["labelSelector"]["matchLabels"][std::string(api::kLabelArchive)] = cluster.meta.name;
  job.placement["affinity"]["podAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"] =
      kube::Json::array({{{"weight", 100}, {"podAffinityTerm", term}}});
  return {};
}

}  // namespace quorate::op::controllers::backup
