// BaseBackupController: creates and deletes the EtcdBackups that base_backup.h decides on.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one cluster.
#pragma once

#include <optional>

#include "controllers/archive_answers.h"
#include "controllers/base_backup.h"
#include "kube/client.h"
#include "runtime/controller.h"
#include "runtime/events.h"

namespace quorate::controllers {

class BaseBackupController : public runtime::Reconciler {
 public:
  BaseBackupController(kube::Client& live, kube::Reader& cached, io::Clock& clock,
                       runtime::EventRecorder& events, const ArchiveAnswers& archives);

  // `ref` names an EtcdCluster.
  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  // The value for input.archive_lacked_base.
  Result<std::optional<api::Time>> ReadArchiverAnswer(const BaseBackupInput& input);
  Status Create(const kube::Json& cluster, const api::EtcdBackup& backup);
  Status Delete(const std::vector<api::EtcdBackup>& expired);

  kube::Client& live_;
  kube::Reader& cached_;
  io::Clock& clock_;
  runtime::EventRecorder& events_;
  const ArchiveAnswers& archives_;
};

}  // namespace quorate::controllers
