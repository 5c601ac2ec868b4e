#include "backup/snapshot/cluster_lineage.h"

#include <algorithm>
#include <set>

namespace quorate::backup::snapshot {
namespace {

// The operator raises the revision by this much in every restore. Unlike a timeline record, that
// also shows in the backups of clusters that an earlier release has restored.
constexpr std::int64_t kRestoredRevisionMin = 1'000'000'000;

bool MayHaveStartedEmpty(const Manifest& backup) {
  return !backup.cluster_uid.empty() && !backup.cluster_name.empty() &&
         backup.revision <= kRestoredRevisionMin;
}

}  // namespace

const Entry* EarlierCluster(const Manifest& backup, const std::vector<Entry>& entries) {
  if (!MayHaveStartedEmpty(backup)) return nullptr;
  std::set<std::string> continued = {backup.cluster_uid};  // UIDs that had the same volumes
  for (const Entry& entry : entries) {
    if (entry.manifest.cluster_id == backup.cluster_id)
      continued.insert(entry.manifest.cluster_uid);
  }
  const Entry* earlier = nullptr;
  for (const Entry& entry : entries) {
    const Manifest& other = entry.manifest;
    const bool same_name =
        other.name_space == backup.name_space && other.cluster_name == backup.cluster_name;
    // A cluster at revision 1 has never had a key.
    if (!entry.has_manifest() || !same_name || other.revision <= 1 ||
        continued.contains(other.cluster_uid)) {
      continue;
    }
    if (earlier == nullptr || earlier->manifest.created <= other.created) earlier = &entry;
  }
  return earlier;
}

Result<std::optional<Entry>> FindEarlierCluster(objectstore::ObjectStore& store,
                                                const Manifest& backup) {
  if (!MayHaveStartedEmpty(backup)) return std::optional<Entry>();
  const std::string name = FolderAbove(FolderOf(backup));
  std::vector<Entry> entries;
  for (const std::string& uid : TRY(store.ListFolders(name))) {
    if (uid == backup.cluster_uid) continue;
    std::vector<Entry> own = TRY(ListOwn(store, std::string(name).append("/").append(uid)));
    std::ranges::move(own, std::back_inserter(entries));
  }
  const Entry* const earlier = EarlierCluster(backup, entries);
  return earlier == nullptr ? std::optional<Entry>() : std::optional(*earlier);
}

}  // namespace quorate::backup::snapshot
