// Reassess, DecideRenewal: keep the verification of a completed backup true as time passes.
//
// A change of the store withdraws the result until the change is reverted. Damage that a restore or
// a renewal reports may be in the archive, so it only starts a verification of the backup alone.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>

#include "operator/api/etcd_backup_store.h"
#include "operator/backup_plan/retried_job.h"

namespace quorate::op::backup_plan {

struct RestorableFacts {
  std::optional<api::EtcdBackupStore> store{};  // nullopt: it does not exist
  api::StoreSettings settings{};                // its current ones
  // When a restore last failed for damage: from this backup, and of its cluster from any source.
  std::optional<Time> damaged{};
  std::optional<Time> cluster_damaged{};
  // Set for the newest verified backup of a cluster whose schedule asks for test restores.
  std::optional<api::Duration> renew_after{};
  bool with_archive = false;  // a renewal can replay the archive
};

// The settings that the backup was stored with; nullopt if they are not known.
std::optional<api::StoreSettings> StoredWith(const api::EtcdBackup& backup,
                                             const api::EtcdBackupStore& store);

// The backup's status with status.obstacle and the verification brought up to date.
api::BackupStatus Reassess(const api::EtcdBackup& backup, const RestorableFacts& facts);

// The next step in repeating a test restore that has passed. The backup stays verified meanwhile.
JobDecision<api::BackupStatus> DecideRenewal(const RunInput& input, const RestorableFacts& facts);
// The name of the last attempt's pod; empty if there was no attempt.
std::string RenewalPodName(const api::EtcdBackup& backup);
bool IsRenewing(const api::EtcdBackup& backup);

// Whether it is complete, and nothing is known that prevents its restore.
bool IsRestorable(const api::EtcdBackup& backup);

}  // namespace quorate::op::backup_plan
