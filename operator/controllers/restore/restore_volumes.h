// KeptVolumes: deletes the volumes that a return in place has kept, spec.keepVolumesFor after the
// cluster served again.
//
// They are the way back (undo), and hold changes that may be in no backup. So they also stay until
// a backup that was made since then has been restored in a trial. Before the first one goes, the
// EtcdCluster says that this return cannot be taken back any more (model::ReleasePastCluster). That
// write and the order of an undo exclude each other, because each fails if the cluster has changed.
//
// The condition VolumesKept of the EtcdRestore says what they wait for.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_restore.h"
#include "operator/kube/client.h"
#include "operator/runtime/controller.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::restore {

class KeptVolumes {
 public:
  KeptVolumes(kube::Client& live, kube::Reader& cached, io::Clock& clock,
              runtime::EventRecorder& events);

  // Whether the restore is complete, and its volumes will go by themselves.
  static bool WillExpire(const api::EtcdRestore& restore);
  // REQUIRES: WillExpire(restore).
  Result<runtime::Requeue> Reconcile(const api::EtcdRestore& restore);

 private:
  // A sentence that says why they have to stay now; "": they may go.
  Result<std::string> FindReasonToKeep(const api::EtcdRestore& restore, kube::Reader& reader);
  Result<std::size_t> DeleteVolumes(const api::EtcdRestore& restore);
  Status WriteCondition(const api::EtcdRestore& restore, bool kept, const std::string& reason,
                        const std::string& message);

  kube::Client& live_;
  kube::Reader& cached_;
  io::Clock& clock_;
  runtime::EventRecorder& events_;
};

// Why the volumes must stay although their time is over; "": they may go. `backups`: of the
// cluster.
std::string WhyVolumesStay(const api::EtcdRestore& restore, const api::EtcdCluster& cluster,
                           const std::vector<api::EtcdBackup>& backups);

// Of the cluster's current and previous etcd cluster ID, those that have no PVC left from which a
// member could start.
Result<std::set<std::string>> FindIdsWithoutVolumes(kube::Reader& live, kube::Reader& cached,
                                                    const api::EtcdCluster& cluster);

// Sets the condition VolumesKept, if the volumes will go by themselves.
void SetVolumesKept(const api::EtcdRestore& restore, api::EtcdRestoreStatus& status, api::Time now);

}  // namespace quorate::op::controllers::restore
