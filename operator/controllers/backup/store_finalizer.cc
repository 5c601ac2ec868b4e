#include "operator/controllers/backup/store_finalizer.h"

#include <optional>
#include <string>

#include "operator/api/json.h"
#include "operator/controllers/final_backup.h"
#include "operator/kube/finalizer.h"

namespace quorate::op::controllers::backup {

namespace resources = kube::resources;

Result<bool> SyncStoreFinalizer(kube::Client& live, kube::Reader& cached,
                                runtime::EventRecorder& events, const api::EtcdBackupStore& store) {
  std::optional<std::string> cluster;
  for (const char* field : kFinalBackupStoreFields) {
    const auto found = TRY(cached.ListByField(resources::kEtcdClusters, store.meta.namespace_name,
                                              field, store.meta.name));
    if (!found.empty()) cluster = kube::Name(*found.front());
  }
  if (cluster && store.meta.deleted) {
    events.Record(api::ToJson(store), runtime::EventType::kNormal, "NeededForFinalBackup", "Delete",
                  "the store stays until EtcdCluster " + *cluster +
                      " is gone, or no longer names it in spec.deletion.backupStoreRef");
    return true;
  }
  TRY(kube::SetFinalizer(live, resources::kEtcdBackupStores, store.meta, kStoreFinalizer,
                         cluster.has_value()));
  return cluster.has_value();
}

}  // namespace quorate::op::controllers::backup
