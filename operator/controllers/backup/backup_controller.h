// BackupController: carries out EtcdBackup objects; each has at most one pod of quoratectl at a
// time.
//
// backup_plan::DecideRun decides what to do, and this class does it: first the pod, whose name is
// made from the backup's name and the attempt, then the status. BackupJobs verifies and copies a
// completed backup, and BackupRemoval deletes what is stored.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <optional>
#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/backup_plan/run.h"
#include "operator/controllers/backup/backup_jobs.h"
#include "operator/controllers/backup/backup_removal.h"
#include "operator/kube/client.h"
#include "operator/runtime/controller.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::backup {

class BackupController : public runtime::Reconciler {
 public:
  BackupController(kube::Client& live, kube::Reader& cached, io::Clock& clock,
                   runtime::EventRecorder& events, model::OperatorImage image,
                   api::UserIds default_ids = api::UserIds::kFixed);

  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  struct Sources;  // the cluster and the store that the backup names

  // Whether the cache says that nothing is left to be done for it. Such backups are nearly all
  // there are, and cost no request.
  Result<bool> IsAtRest(const kube::ObjectRef& ref);
  Result<runtime::Requeue> Run(const api::EtcdBackup& backup);
  Result<Sources> FindSources(const api::EtcdBackup& backup);
  Result<Job> StartSave(const api::EtcdBackup& backup, const Sources& sources,
                        const std::string& name);
  Status WriteStatus(const api::EtcdBackup& backup, const api::BackupStatus& status);
  void Announce(const api::EtcdBackup& backup, const api::BackupStatus& status);
  api::Time Now() const;

  kube::Client& live_;
  kube::Reader& cached_;
  io::Clock& clock_;
  runtime::EventRecorder& events_;
  JobRunner runner_;
  BackupJobs jobs_;
  BackupRemoval removal_;
};

}  // namespace quorate::op::controllers::backup
