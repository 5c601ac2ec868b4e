// TrackingController: creates the EtcdBackups that the stored backups of a cluster lack, so that
// retention follows the store.
//
// A short pod asks each store once a day, and whenever there is a reason to expect such a backup:
// the cluster has taken over earlier data, an attempt has failed, or a protected EtcdBackup without
// a finalizer has gone. While the cluster has backups of an earlier one, it also asks after each
// new backup (model/backup_tracking.h).
//
// Ownership: borrows everything.
// Thread: several workers, never two for one cluster.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "backup/contract/backup_owner.h"
#include "operator/api/backup_kinds.h"
#include "operator/controllers/backup/job_runner.h"
#include "operator/controllers/backup/pod_pacer.h"
#include "operator/controllers/context.h"
#include "operator/runtime/controller.h"

namespace quorate::op::controllers::backup {

class TrackingController : public runtime::Reconciler {
 public:
  explicit TrackingController(const Context& context) : context_(context), runner_(context) {}

  // `ref` names an EtcdCluster.
  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  struct Subject {
    api::EtcdCluster cluster;
    std::vector<api::EtcdBackupSchedule> schedules;
    std::vector<api::EtcdBackup> backups;  // with only a few fields
    std::set<std::string> stores;          // that are to be asked
  };

  Status Start(const Subject& subject, const std::string& store);
  // Creates the EtcdBackups, records the answer and deletes the pod, once it has ended.
  Status Finish(const Subject& subject, const Job& job);
  // Returns false if some have to wait.
  Result<bool> CreateRecords(const Subject& subject, const std::string& store,
                             const std::vector<backup_contract::UntrackedBackup>& found);
  void Warn(const api::EtcdCluster& cluster, const std::string& store, const std::string& cause);

  const Context context_;
  JobRunner runner_;
  PodPacer pacer_;
};

}  // namespace quorate::op::controllers::backup
