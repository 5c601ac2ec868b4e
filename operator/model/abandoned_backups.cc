#include "operator/model/abandoned_backups.h"

#include <algorithm>

namespace quorate::op::model {

bool IsSource(const api::EtcdBackup& backup, const api::RestoreSpec& source) {
  if (source.backup_ref) return source.backup_ref->name == backup.meta.name;
  const bool stored = source.store_ref == backup.spec.store_ref ||
                      (source.store_ref && source.store_ref == backup.spec.copy_store_ref);
  return stored && !backup.status.location.empty() && source.path == backup.status.location;
}

AbandonedBackups::AbandonedBackups(const api::EtcdCluster& cluster,
                                   const std::vector<api::EtcdBackup>& backups)
    : last_restore_(HistoryOf(cluster).last_restore) {
  const auto& source = last_restore_.source;
  if (!source || last_restore_.past.empty()) return;
  const auto taken = std::ranges::find_if(
      backups, [&](const api::EtcdBackup& backup) { return IsSource(backup, *source); });
  time_ = source->time;
  revision_ = source->revision;
  if (taken != backups.end()) {
    line_ = taken->status.cluster_id;
    if (!time_ && revision_ == 0) time_ = taken->status.completion_time;
  } else if (time_ || revision_ != 0) {  // a point in time in the archive
    line_ = last_restore_.past.back();
  }
}

bool AbandonedBackups::Has(const api::EtcdBackup& backup) const {
  const api::BackupStatus& status = backup.status;
  if (!IsPast(last_restore_, status.cluster_id)) return false;
  if (status.cluster_id != line_) return true;
  if (revision_ != 0) return status.revision > revision_;
  return !time_ || !status.completion_time || *status.completion_time > *time_;
}

}  // namespace quorate::op::model
