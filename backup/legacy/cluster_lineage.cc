#include "backup/legacy/cluster_lineage.h"

#include <algorithm>
#include <map>
#include <set>

#include "backup/contract/resolution.h"
#include "backup/legacy/unrecorded_history.h"
#include "backup/legacy/use_count.h"

namespace quorate::backup::snapshot {
namespace {

// Without the records, it has no ancestors.
backup_contract::Position PositionOf(const Manifest& backup) {
  return backup_contract::MakePosition({}, backup.timeline, backup.cluster_id, backup.last());
}

// The UIDs whose data `backup` does not continue.
std::set<std::string> UidsLeftBehind(const Manifest& backup, const std::vector<Entry>& entries) {
  std::map<std::string, const Manifest*> newest;
  std::set<std::string> same_volumes;
  std::set<std::string> same_timeline;
  for (const Entry& entry : entries) {
    const Manifest& other = entry.manifest;
    if (!entry.has_manifest() || other.cluster_uid == backup.cluster_uid) continue;
    const Manifest*& last = newest[other.cluster_uid];
    if (last == nullptr || last->created <= other.created) last = &other;
    if (other.cluster_id != backup.cluster_id) continue;
    same_volumes.insert(other.cluster_uid);
    if (other.timeline == backup.timeline) same_timeline.insert(other.cluster_uid);
  }
  // A quorum recovery starts a timeline too, but only a restore raises the revision.
  const bool has_forked =
      !backup.timeline.empty() && backup.timeline != backup_contract::kInitialTimeline;
  const bool is_restored = has_forked ? backup.revision > backup_contract::kRestoreRevisionMargin
                                      : MayHaveRestoredData(backup, entries);
  std::set<std::string> uids;
  for (const auto& [uid, last] : newest) {
    if (Contains(PositionOf(backup), PositionOf(*last))) continue;
    const bool is_rolled_back =
        Contains(PositionOf(*last), PositionOf(backup)) ||
        (same_timeline.contains(uid) && last->cluster_id != backup.cluster_id);
    if (is_rolled_back || (!is_restored && !same_volumes.contains(uid))) uids.insert(uid);
  }
  return uids;
}

}  // namespace

const Entry* InferEarlierCluster(const Manifest& backup, const std::vector<Entry>& entries) {
  legacy::NoteUse();
  const std::set<std::string> left_behind = UidsLeftBehind(backup, entries);
  const Entry* earlier = nullptr;
  for (const Entry& entry : entries) {
    const Manifest& other = entry.manifest;
    const bool same_name =
        other.name_space == backup.name_space && other.cluster_name == backup.cluster_name;
    // A cluster at revision 1 has never had a key.
    if (!entry.has_manifest() || !same_name || other.last() <= 1 ||
        !left_behind.contains(other.cluster_uid)) {
      continue;
    }
    if (earlier == nullptr || earlier->manifest.created <= other.created) earlier = &entry;
  }
  return earlier;
}

}  // namespace quorate::backup::snapshot
