// SecondStoreOf: the store that gets the copies of what the operator itself writes for a cluster.
//
// A store that still gets copies must learn of a new timeline, or a restore from it reuses
// revisions. One that only keeps old copies must not get the current data. So what the archive and
// the schedules say counts, and only a cluster without either follows its newest backup.
//
// Thread: pure.
#pragma once

#include <optional>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/controllers/backup/job_pod.h"

namespace quorate::op::controllers::backup {

// `schedules` and `backups` are the cluster's.
inline std::optional<api::LocalRef> SecondStoreOf(
    const api::EtcdCluster& cluster, const api::LocalRef& store,
    const std::vector<api::EtcdBackupSchedule>& schedules,
    const std::vector<api::EtcdBackup>& backups) {
  const auto& archive = cluster.spec.archive;
  bool is_named = archive && archive->store_ref == store;
  if (is_named && archive->copy_store_ref) return archive->copy_store_ref;
  for (const api::EtcdBackupSchedule& schedule : schedules) {
    if (schedule.spec.suspend || schedule.meta.deleted || schedule.spec.store_ref != store)
      continue;
    if (schedule.spec.copy_store_ref) return schedule.spec.copy_store_ref;
    is_named = true;
  }
  const api::EtcdBackup* newest = nullptr;
  for (const api::EtcdBackup& backup : backups) {
    // The safety backup of a restore cannot have a copy.
    if (backup.spec.store_ref != store || backup.status.phase != api::BackupPhase::kCompleted ||
        backup.meta.deleted || backup.meta.annotations.contains(kAnnotationMadeFor))
      continue;
    if (newest == nullptr || backup.status.completion_time > newest->status.completion_time)
      newest = &backup;
  }
  return is_named || newest == nullptr ? std::nullopt : newest->spec.copy_store_ref;
}

}  // namespace quorate::op::controllers::backup
