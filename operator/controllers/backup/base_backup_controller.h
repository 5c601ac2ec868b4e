// BaseBackupController: creates and deletes the EtcdBackups that base_backup.h decides on.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one cluster.
#pragma once

#include <optional>

#include "operator/controllers/backup/archive_reports.h"
#include "operator/controllers/backup/base_backup.h"
#include "operator/controllers/context.h"
#include "operator/runtime/controller.h"

namespace quorate::op::controllers::backup {

class BaseBackupController : public runtime::Reconciler {
 public:
  BaseBackupController(const Context& context, ArchiveReports& archives)
      : context_(context), archives_(archives) {}

  // `ref` names an EtcdCluster.
  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  // Sets input.archive_lacked_base and input.archive_first_revision.
  Status ReadArchiverReport(BaseBackupInput& input);
  // Returns why the API server has refused the backup; "": it has not.
  Result<std::string> Create(const kube::Json& cluster, const BaseBackupDecision& decision);
  Status Delete(const std::vector<api::EtcdBackup>& expired);

  const Context context_;
  ArchiveReports& archives_;
};

}  // namespace quorate::op::controllers::backup
