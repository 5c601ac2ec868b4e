// AbandonedBackups: which backups hold a state that the cluster abandoned in an in-place restore.
//
// A user restores a cluster in place because something went wrong. So the backups taken between the
// restore point and the restore contain the mistake, and the newest of them was taken just before
// the restore. They are kept, because the restore itself may have been a mistake, but they are not
// what a user means by the latest backup. The backup that was restored, and older ones of the same
// cluster, remain valid.
//
// Only the last restore records its restore point. Nothing is known about clusters that earlier
// restores replaced, so all their backups count as abandoned.
//
// Thread: pure.
#pragma once

#include <string>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/model/restore_record.h"

namespace quorate::op::model {

// Whether `source` names exactly this backup.
bool IsSource(const api::EtcdBackup& backup, const api::RestoreSpec& source);

class AbandonedBackups {
 public:
  // `backups` must include all completed backups of this cluster.
  AbandonedBackups(const api::EtcdCluster& cluster, const std::vector<api::EtcdBackup>& backups);

  bool Has(const api::EtcdBackup& backup) const;

 private:
  LastRestore last_restore_;
  std::string line_;  // ID of the cluster that the restore point belongs to, or empty
  std::optional<api::PreciseTime> time_;  // of the restore point; nullopt if unknown
  std::int64_t revision_ = 0;             // of the restore point; 0 if unknown
};

}  // namespace quorate::op::model
