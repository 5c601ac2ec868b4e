// AbandonedBackups: which backups hold a state that the cluster gave up when it returned to an
// earlier one.
//
// A person returns a cluster in place because something went wrong. So the backups from between the
// state that it returned to and the return have the mistake, and the newest of them was made just
// before the return. They stay, because the return may have been the mistake, but nobody who wants
// the cluster back means them. The backup that the cluster returned to, and older ones of the same
// time, are as good as ever.
//
// Only the last return says how far it went back. Of clusters that gave way before it nothing
// more is known, so all their backups count as given up.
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
  // `backups` has at least the complete ones of this cluster.
  AbandonedBackups(const api::EtcdCluster& cluster, const std::vector<api::EtcdBackup>& backups);

  bool Has(const api::EtcdBackup& backup) const;

 private:
  Incarnation incarnation_;
  std::string line_;  // id of the cluster that had the state returned to; "": none
  std::optional<api::PreciseTime> time_;  // of that state; nullopt: not known
  std::int64_t revision_ = 0;             // the same; 0: not known
};

}  // namespace quorate::op::model
