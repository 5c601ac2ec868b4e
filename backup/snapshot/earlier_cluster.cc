#include "backup/snapshot/earlier_cluster.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "backup/legacy/cluster_lineage.h"
#include "backup/legacy/unrecorded_history.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/origin_records.h"
#include "backup/snapshot/timeline.h"

namespace quorate::backup::snapshot {
namespace {

std::map<std::string, const Entry*> NewestOfOtherFolders(const std::string& own,
                                                         const std::vector<Entry>& entries) {
  std::map<std::string, const Entry*> newest;
  for (const Entry& entry : entries) {
    const std::string folder = FolderAbove(entry.location);
    // A cluster at revision 1 has never had a key.
    if (!entry.has_manifest() || entry.manifest.last() <= 1 || folder == own ||
        FolderAbove(folder) != FolderAbove(own))
      continue;
    const Entry*& last = newest[folder];
    if (last == nullptr || last->manifest.created <= entry.manifest.created) last = &entry;
  }
  return newest;
}

// Whether the cluster in `folder` was restored from a backup in `source`, and so is the later one.
Result<bool> IsRestoredFrom(objectstore::ObjectStore& store, const std::string& folder,
                            const std::string& source) {
  Timelines timelines = TRY(ListTimelines(store, folder));
  for (StoredTimeline& timeline : timelines) {
    TRY(ReadRecord(store, timeline));
    if (timeline.record.source.starts_with(PrefixOf(source))) return true;
  }
  return false;
}

}  // namespace

Result<std::optional<Entry>> FindEarlierCluster(objectstore::ObjectStore& store,
                                                const Manifest& backup,
                                                const std::vector<Entry>& entries) {
  std::optional<Entry> earlier;
  const auto others = NewestOfOtherFolders(FolderOf(backup), entries);
  if (!IsOfManagedCluster(backup) || others.empty()) return earlier;
  const backup_contract::FolderOrigin origin = TRY(ReadOrigin(store, FolderOf(backup)));
  if (!origin.known() || IsNamedIn(origin.ancestors, "")) {
    std::vector<Entry> candidates = entries;
    for (const auto& other : others) {
      if (!TRY(IsRestoredFrom(store, other.first, FolderOf(backup)))) continue;
      std::erase_if(candidates,
                    [&](const Entry& entry) { return FolderAbove(entry.location) == other.first; });
    }
    const Entry* const inferred = InferEarlierCluster(backup, candidates);
    return inferred == nullptr ? earlier : *inferred;
  }
  if (origin.kind == backup_contract::kOriginRestore) return earlier;
  for (const auto& [folder, entry] : others) {
    const Manifest& other = entry->manifest;
    const backup_contract::Copy copy{
        folder, backup_contract::MakePosition({}, other.timeline, other.cluster_id, other.last())};
    if (Covers(origin.ancestors, copy) || Covers(origin.given_up, copy)) continue;
    // A copy that was restored from this cluster is a later one.
    if (IsNamedIn(TRY(ReadOrigin(store, folder)).ancestors, origin.folder)) continue;
    if (!earlier || earlier->manifest.created <= other.created) earlier = *entry;
  }
  return earlier;
}

Result<std::optional<Entry>> FindEarlierCluster(objectstore::ObjectStore& store,
                                                const Manifest& backup) {
  if (!IsOfManagedCluster(backup)) return std::optional<Entry>();
  const std::string name = FolderAbove(FolderOf(backup));
  std::vector<Entry> entries;
  for (const std::string& uid : TRY(store.ListFolders(name))) {
    if (uid == backup.cluster_uid) continue;
    std::vector<Entry> own = TRY(ListOwn(store, PrefixOf(name) + uid));
    std::ranges::move(own, std::back_inserter(entries));
  }
  return FindEarlierCluster(store, backup, entries);
}

}  // namespace quorate::backup::snapshot
