// BackupIndex: the cached EtcdBackups of each cluster, each parsed only once.
//
// Every reconcile of a cluster needs its backups, and there may be 1,000 clusters with 100 each.
//
// Ownership: borrows the reader.
// Thread: any.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "foundation/base/mutex.h"
#include "operator/api/backup_kinds.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::backup {

class BackupIndex {
 public:
  explicit BackupIndex(kube::Reader& cached) : cached_(cached) {}

  // The backups that name this cluster, by name. Objects that cannot be parsed are left out and
  // logged.
  Result<std::vector<api::EtcdBackup>> OfCluster(const kube::ObjectRef& cluster);
  void Forget(const kube::ObjectRef& cluster);

 private:
  // The cache replaces an object that has changed. nullopt: it cannot be parsed.
  using Parsed = std::map<kube::ObjectPtr, std::optional<api::EtcdBackup>>;

  kube::Reader& cached_;
  Mutex mutex_;
  std::map<kube::ObjectRef, Parsed> clusters_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::op::controllers::backup
