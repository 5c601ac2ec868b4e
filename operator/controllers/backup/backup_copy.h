// BackupCopy: copies completed backups to their second store, as DecideCopy() decides.
//
// This command runs in a pod that the EtcdBackup owns:
//
//   quoratectl backup copy LOCATION --store=... --to=...
//
// Ownership: borrows everything.
// Thread: several workers, never two for one object.
#pragma once

#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/backup_plan/copy.h"
#include "operator/controllers/backup/backup_job.h"

namespace quorate::op::controllers::backup {

class BackupCopy : public BackupJob {
 public:
  using BackupJob::BackupJob;

  // Updates status.copy and the condition Copied.
  Result<PendingWork> Advance(const api::EtcdBackup& backup, api::BackupStatus& status,
                              api::Time now);
  void Announce(const api::EtcdBackup& backup, const api::BackupStatus& status);

 private:
  // Since when both stores have been Ready; nullopt if one of them is not Ready or does not exist.
  Result<std::optional<api::Time>> StoresReadySince(const api::EtcdBackup& backup);
  Result<std::string> CreatePod(const api::EtcdBackup& backup, const std::string& name);
};

}  // namespace quorate::op::controllers::backup
