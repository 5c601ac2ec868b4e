// AbandonedBackups: which backups hold writes that the cluster has discarded.
//
// The backups taken between a restore point and the restore contain the mistake that the user
// wanted to be rid of. They are kept, because the restore itself may have been a mistake, but they
// are not what a user means by the latest backup.
//
// The history's timelines say how much of each earlier timeline the current one has inherited.
// Where they do not, a backup is abandoned if a restore or an undo has replaced its etcd cluster.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <map>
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
  History history_;
  std::map<std::string, std::int64_t> last_inherited_;  // a revision, by timeline ID
};

}  // namespace quorate::op::model
