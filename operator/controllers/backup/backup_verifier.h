// BackupVerifier: verifies completed backups (spec.verify), as DecideVerification() decides.
//
// This command runs in a pod that the EtcdBackup owns:
//
//   quoratectl backup verify LOCATION [--checksum-only] --store=...
//
// For a test restore, the pod's scratch space has a limit that depends on the snapshot's size, and
// the pod requests a node with that much disk space.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/backup_plan/verification.h"
#include "operator/controllers/backup/backup_job.h"

namespace quorate::op::controllers::backup {

class BackupVerifier : public BackupJob {
 public:
  using BackupJob::BackupJob;

  // Updates status.verification and the condition Verified.
  Result<PendingWork> Advance(const api::EtcdBackup& backup, api::BackupStatus& status,
                              api::Time now);
  void Announce(const api::EtcdBackup& backup, const api::BackupStatus& status);

 private:
  Result<std::string> CreatePod(const api::EtcdBackup& backup, const std::string& name);
};

}  // namespace quorate::op::controllers::backup
