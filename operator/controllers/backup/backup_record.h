// Backup records: EtcdBackups that describe a backup that is stored already, and so never run.
//
// One that the operator had named gets its name back. Any other gets a suffix, because whoever
// deletes an EtcdBackup and applies it again expects a new backup.
//
// Thread: any.
#pragma once

#include <optional>
#include <string>

#include "backup/contract/backup_owner.h"
#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers::backup {

// On an EtcdBackup whose manifest has the policy Delete, until the store knows that it has changed.
inline constexpr const char* kAnnotationStoredPolicy = "quorate.dev/stored-policy";
// On the record of an earlier cluster's backup. That cluster may be running elsewhere, so only
// retention deletes the stored backup.
inline constexpr const char* kAnnotationEarlierCluster = "quorate.dev/earlier-cluster";

// On a base backup that only records a change of accounts. Many of these must not displace the base
// backups at which the recovery window starts.
inline constexpr const char* kAnnotationForAccounts = "quorate.dev/for-accounts";

// Where the EtcdBackup's data is, also before a record has got its status; empty: nowhere yet.
std::string LocationOf(const kube::Json& backup);

// What the manifest of a new backup is to say.
backup_contract::BackupOwner OwnerOf(const api::EtcdBackup& backup);

// `second_store` is the one to which the cluster's backups in `store` are copied now.
api::EtcdBackup MakeRecord(const backup_contract::UntrackedBackup& found,
                           const api::EtcdCluster& cluster, const api::EtcdBackupStore& store,
                           const std::optional<api::LocalRef>& second_store);
// Of a completed EtcdBackup that is being deleted.
api::EtcdBackup MakeRecord(const api::EtcdBackup& deleted);

// Returns the name of the EtcdBackup that describes the backup from now on; nullopt if the run that
// has stored it has yet to finish.
Result<std::optional<std::string>> CreateRecord(kube::Client& live, api::EtcdBackup record);

}  // namespace quorate::op::controllers::backup
