// GivenUp: which backups hold a state that the cluster gave up when it returned to an earlier one.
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

#include "api/backup_kinds.h"
#include "api/etcd_cluster.h"
#include "api/restore_record.h"

namespace quorate::api {

// Whether `source` names exactly this backup.
bool IsSource(const EtcdBackup& backup, const RestoreSpec& source);

class GivenUp {
 public:
  // `backups` has at least the complete ones of this cluster.
  GivenUp(const EtcdCluster& cluster, const std::vector<EtcdBackup>& backups);

  bool Has(const EtcdBackup& backup) const;

 private:
  Incarnation incarnation_;
  std::string line_;                 // id of the cluster that had the state returned to; "": none
  std::optional<PreciseTime> time_;  // of that state; nullopt: not known
  std::int64_t revision_ = 0;        // the same; 0: not known
};

}  // namespace quorate::api
