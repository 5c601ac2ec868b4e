#include "operator/controllers/backup/backup_index.h"

#include <algorithm>
#include <utility>

#include "operator/controllers/listing.h"

namespace quorate::op::controllers::backup {

Result<std::vector<api::EtcdBackup>> BackupIndex::OfCluster(const kube::ObjectRef& cluster) {
  const auto objects = TRY(cached_.ListByField(kube::resources::kEtcdBackups, cluster.ns,
                                               kClusterRefField, cluster.name));
  const MutexLock lock(mutex_);
  Parsed& current = clusters_[cluster];
  Parsed before = std::exchange(current, {});
  std::vector<api::EtcdBackup> backups;
  backups.reserve(objects.size());
  for (const kube::ObjectPtr& object : objects) {
    if (before.contains(object)) {
      current.insert(before.extract(object));
    } else if (auto parsed = ParseObjects<api::EtcdBackup>({object}); !parsed.empty()) {
      current.emplace(object, std::move(parsed.front()));
    }
    if (const std::optional<api::EtcdBackup>& backup = current[object]) backups.push_back(*backup);
  }
  std::ranges::sort(backups, [](const api::EtcdBackup& a, const api::EtcdBackup& b) {
    return a.meta.name < b.meta.name;
  });
  return backups;
}

void BackupIndex::Forget(const kube::ObjectRef& cluster) {
  const MutexLock lock(mutex_);
  clusters_.erase(cluster);
}

}  // namespace quorate::op::controllers::backup
