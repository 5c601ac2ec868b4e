#include "operator/controllers/backup/needed_backups.h"

#include <algorithm>

#include "operator/api/etcd_restore.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/phases.h"
#include "operator/kube/resource.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::backup {
namespace {

// "ns/db/u" and "ns/db/u/latest" both name the folder.
bool MayUse(std::string path, const std::string& location) {
  while (path.ends_with('/')) path.pop_back();
  if (path == "latest") return true;
  if (path.ends_with("/latest")) path.resize(path.rfind('/'));
  return location == path || location.starts_with(path + "/");
}

}  // namespace

Result<NeededBackups> NeededBackups::Read(kube::Reader& reader, const std::string& ns) {
  NeededBackups needed;
  for (const api::EtcdCluster& cluster :
       TRY(ListObjects<api::EtcdCluster>(reader, kube::resources::kEtcdClusters, ns))) {
    const auto& bootstrap = cluster.spec.bootstrap;
    const bool formed = !cluster.status.cluster_id.empty();
    if (!formed && bootstrap && bootstrap->restore) needed.restores_.push_back(*bootstrap->restore);
    // A timeline without a backup of its own is restored through the one that it started from.
    for (const model::Timeline& timeline : model::TimelinesOf(cluster)) {
      const bool has_backup =
          cluster.status.backup.last_successful_time > api::ParseTime(timeline.start);
      if (cluster.spec.archive && !has_backup && !timeline.source.empty()) {
        needed.restores_.push_back(
            {.store_ref = cluster.spec.archive->store_ref, .path = timeline.source});
      }
    }
  }
  for (const api::EtcdRestore& restore :
       TRY(ListObjects<api::EtcdRestore>(reader, kube::resources::kEtcdRestores, ns))) {
    if (!IsFinished(restore) && restore.spec.source)
      needed.restores_.push_back(*restore.spec.source);
  }
  return needed;
}

bool NeededBackups::Has(const api::EtcdBackup& backup) const {
  return std::ranges::any_of(restores_, [&](const api::RestoreSpec& restore) {
    if (restore.backup_ref) return restore.backup_ref->name == backup.meta.name;
    // Deleting the backup deletes its copy too.
    const bool here = restore.store_ref && (restore.store_ref == backup.spec.store_ref ||
                                            restore.store_ref == backup.spec.copy_store_ref);
    return here && MayUse(restore.path, backup.status.location);
  });
}

}  // namespace quorate::op::controllers::backup
