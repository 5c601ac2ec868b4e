// TrackKeys: notices when the encryption key of an EtcdBackupStore is overwritten or removed.
//
// A tool that syncs Secrets may give a key's entry a new value. New backups then work, but older
// ones and the archive cannot be restored any more. So status.keys keeps a fingerprint of the key.
// A key that has vanished is reported until the Secret has it again under any name, or until no
// EtcdBackup can need it. Keys from spec.encryption.keysFrom are never seen by the operator.
//
// Thread: pure.
#pragma once

#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/controllers/backup/store_check.h"
#include "operator/controllers/backup/store_secrets.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

// The settings that a new backup gets. The key's fingerprint is from the store's status.
api::StoreSettings SettingsOf(const api::EtcdBackupStore& store);
// The same with the key that the Secret has now, which the status may not show yet.
api::StoreSettings SettingsOf(const api::EtcdBackupStore& store, const StoreSecrets& secrets);

// Updates store.status.keys and returns the condition KeysAvailable.
// `secret` is that of spec.encryption.secretRef, or null if it does not exist.
Finding TrackKeys(api::EtcdBackupStore& store, const kube::Json& secret,
                  const std::vector<api::EtcdBackup>& backups, api::Time now);

}  // namespace quorate::op::controllers::backup
