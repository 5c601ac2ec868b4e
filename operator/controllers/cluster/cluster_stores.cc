#include "operator/controllers/cluster/cluster_stores.h"

#include "operator/controllers/backup/cluster_schedules.h"

namespace quorate::op::controllers::cluster {

Result<std::set<std::string>> StoresWrittenBy(kube::Reader& cached, const api::EtcdCluster& cluster,
                                              const std::vector<api::EtcdBackup>& backups) {
  std::set<std::string> stores;
  const auto add = [&](const auto& spec) {
    stores.insert(spec.store_ref.name);
    if (spec.copy_store_ref) stores.insert(spec.copy_store_ref->name);
  };
  if (cluster.spec.archive) add(*cluster.spec.archive);
  for (const api::EtcdBackup& backup : backups) add(backup.spec);
  for (const auto& schedule : TRY(backup::ListSchedulesOf(cached, cluster))) add(schedule.spec);
  return stores;
}

}  // namespace quorate::op::controllers::cluster
