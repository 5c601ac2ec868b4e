#include "operator/controllers/backup/backup_index.h"

#include <utility>

#include "foundation/base/log.h"
#include "operator/api/json.h"

namespace quorate::op::controllers::backup {
namespace {

constexpr int kRefreshPauseFactor = 50;  // times the duration of a refresh

}  // namespace

Result<std::vector<api::EtcdBackup>> BackupIndex::OfCluster(const kube::ObjectRef& cluster) {
  const MutexLock lock(mutex_);
  TRY(Refresh());
  std::vector<api::EtcdBackup> backups;
  const auto found = clusters_.find(cluster);
  if (found == clusters_.end()) return backups;
  backups.reserve(found->second.size());
  for (const auto& [name, backup] : found->second) backups.push_back(*backup);
  return backups;
}

Status BackupIndex::Refresh() {
  const auto begin = clock_.Now();
  if (refreshes_ > 0 && begin < due_) return {};
  const auto objects = TRY(cached_.List(kube::resources::kEtcdBackups, "", ""));
  ++refreshes_;
  for (const kube::ObjectPtr& object : objects) {
    const auto known = entries_.find(object.get());
    if (known == entries_.end()) continue;
    known->second.seen = refreshes_;
  }
  // The old version of a changed object is removed before the new one is added.
  for (auto it = entries_.begin(); it != entries_.end();) {
    if (it->second.seen == refreshes_) {
      ++it;
    } else {
      Remove(it->second);
      it = entries_.erase(it);
    }
  }
  for (const kube::ObjectPtr& object : objects) {
    if (!entries_.contains(object.get())) Add(object);
  }
  const auto end = clock_.Now();
  due_ = end + (end - begin) * kRefreshPauseFactor;
  return {};
}

void BackupIndex::Add(const kube::ObjectPtr& object) {
  Entry entry{object, nullptr, refreshes_};
  auto parsed = api::FromJson<api::EtcdBackup>(*object);
  if (parsed.ok()) {
    entry.backup = std::make_shared<const api::EtcdBackup>(std::move(parsed).value());
    const api::ObjectMeta& meta = entry.backup->meta;
    clusters_[{meta.namespace_name, entry.backup->spec.cluster_ref.name}][meta.name] = entry.backup;
  } else {
    log::Warn(
        "skipped an object that cannot be parsed",
        {{"object", kube::ToString(kube::RefOf(*object))}, {"error", parsed.error().message}});
  }
  entries_.emplace(object.get(), std::move(entry));
}

void BackupIndex::Remove(const Entry& entry) {
  if (entry.backup == nullptr) return;
  const api::ObjectMeta& meta = entry.backup->meta;
  const auto cluster = clusters_.find({meta.namespace_name, entry.backup->spec.cluster_ref.name});
  if (cluster == clusters_.end()) return;
  cluster->second.erase(meta.name);
  if (cluster->second.empty()) clusters_.erase(cluster);
}

}  // namespace quorate::op::controllers::backup
