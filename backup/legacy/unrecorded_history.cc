#include "backup/legacy/unrecorded_history.h"

#include <algorithm>
#include <string_view>

#include "backup/contract/resolution.h"

namespace quorate::backup::snapshot {
namespace {

bool PredatesPositions(const Manifest& backup) {
  for (const std::string_view release : {" 0.1.", " 0.2.", " 0.3.", " 0.4.", " 0.5."}) {
    if (backup.tool.find(release) != std::string::npos) return true;
  }
  return backup.timeline.empty();
}

}  // namespace

bool IsOfManagedCluster(const Manifest& backup) {
  return !backup.cluster_uid.empty() && !backup.cluster_name.empty();
}

bool MayHaveRestoredData(const Manifest& backup, const std::vector<Entry>& entries) {
  const auto is_older_release = [&](const Entry& entry) {
    return entry.manifest.cluster_id == backup.cluster_id && PredatesPositions(entry.manifest);
  };
  return backup.revision > backup_contract::kRestoreRevisionMargin &&
         (PredatesPositions(backup) || std::ranges::any_of(entries, is_older_release));
}

bool MayBeUnrecordedRestore(const Entry& first, const std::vector<Entry>& entries) {
  if (!IsOfManagedCluster(first.manifest)) return true;
  // A restore makes a new cluster ID, so this cluster has only adopted the volumes of that one.
  const auto had_same_id = [&](const Entry& entry) {
    return entry.manifest.cluster_id == first.manifest.cluster_id &&
           entry.manifest.cluster_uid != first.manifest.cluster_uid &&
           entry.manifest.created <= first.manifest.created;
  };
  return first.timeline == backup_contract::kInitialTimeline &&
         MayHaveRestoredData(first.manifest, entries) && std::ranges::none_of(entries, had_same_id);
}

bool MayBeLabeledInitial(const backup_contract::Timeline& record) {
  return record.source_cluster.empty() && record.parent_cluster.empty();
}

}  // namespace quorate::backup::snapshot
