// SyncStoreFinalizer: keeps an EtcdBackupStore as long as a cluster needs it for its final backup.
//
// `helm uninstall` deletes a release's store before its cluster.
//
// Thread: any.
#pragma once

#include "operator/api/etcd_backup_store.h"
#include "operator/kube/client.h"
#include "operator/runtime/events.h"

namespace quorate::op::controllers::backup {

inline constexpr const char* kStoreFinalizer = "quorate.dev/final-backup";

// Returns whether the store is needed.
Result<bool> SyncStoreFinalizer(kube::Client& live, kube::Reader& cached,
                                runtime::EventRecorder& events, const api::EtcdBackupStore& store);

}  // namespace quorate::op::controllers::backup
