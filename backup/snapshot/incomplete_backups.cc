#include "backup/snapshot/incomplete_backups.h"

#include <set>
#include <string_view>

#include "backup/snapshot/manifest.h"

namespace quorate::backup::snapshot {
namespace {

// The folder of an object with this name; empty: it has another name.
std::string FolderWith(std::string_view name, std::string_view key) {
  const std::size_t slash = key.rfind('/');
  if (slash == std::string_view::npos || key.substr(slash + 1) != name) return {};
  return std::string(key.substr(0, slash));
}

}  // namespace

Result<std::size_t> DeleteIncompleteBackups(objectstore::ObjectStore& store,
                                            const std::string& folder,
                                            std::chrono::system_clock::time_point now) {
  // The name of a backup begins with the year.
  const std::string beginning = (folder.empty() ? "" : folder + "/") + "2";
  std::set<std::string> snapshots;
  std::set<std::string> manifests;
  for (const auto& object : TRY(store.List(beginning))) {
    if (auto at = FolderWith(kSnapshotName, object.key); !at.empty()) snapshots.insert(at);
    if (auto at = FolderWith(kManifestName, object.key); !at.empty()) manifests.insert(at);
  }
  std::size_t removed = 0;
  for (const std::string& location : snapshots) {
    const std::string snapshot = location + "/" + std::string(kSnapshotName);
    if (manifests.contains(location) || !TRY(store.IsAbandoned(snapshot, now))) continue;
    // A copy that was interrupted long ago may have been finished just now.
    const auto manifest = store.Head(location + "/" + std::string(kManifestName));
    if (manifest.ok() || manifest.error().code != Code::kNotFound) continue;
    TRY(store.Delete(snapshot));
    ++removed;
  }
  TRY(store.DiscardUnfinished(beginning, now));
  return removed;
}

}  // namespace quorate::backup::snapshot
