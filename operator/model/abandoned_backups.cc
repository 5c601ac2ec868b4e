#include "operator/model/abandoned_backups.h"

#include <algorithm>
#include <optional>

#include "operator/api/cluster_identity.h"
#include "operator/model/timeline.h"

namespace quorate::op::model {
namespace {

std::string TimelineOfBackup(const api::EtcdBackup& backup) {
  return backup.status.timeline.empty() ? backup_contract::kInitialTimeline
                                        : backup.status.timeline;
}

// The timeline of this cluster that a restore continues; nullopt: it restored another cluster.
// Release 0.3 recorded only the restored backup, and so does a restore that is still running.
std::optional<std::string> RestoredTimeline(const Timeline& fork, const api::EtcdCluster& cluster,
                                            const std::vector<api::EtcdBackup>& backups) {
  const auto folder = [](const std::string& path) { return path.substr(0, path.rfind('/')); };
  std::optional<std::string> timeline;
  for (const api::EtcdBackup& backup : backups) {
    const std::string& location = backup.status.location;
    if (!api::HadUid(cluster, backup.status.cluster_uid) || folder(location) != folder(fork.source))
      continue;
    if (!fork.source_timeline.empty()) return fork.source_timeline;
    if (location == fork.source) return TimelineOfBackup(backup);
    timeline = fork.parent;
  }
  return timeline;
}

}  // namespace

bool IsSource(const api::EtcdBackup& backup, const api::RestoreSpec& source) {
  if (source.backup_ref) return source.backup_ref->name == backup.meta.name;
  const bool stored = source.store_ref == backup.spec.store_ref ||
                      (source.store_ref && source.store_ref == backup.spec.copy_store_ref);
  return stored && !backup.status.location.empty() && source.path == backup.status.location;
}

AbandonedBackups::AbandonedBackups(const api::EtcdCluster& cluster,
                                   const std::vector<api::EtcdBackup>& backups)
    : history_(HistoryOf(cluster)) {
  std::optional<std::string> timeline = CurrentTimelineId(history_);
  std::optional<std::int64_t> last;  // nullopt: all of `timeline` is inherited
  bool is_undone = false;
  for (auto fork = history_.timelines.rbegin(); fork != history_.timelines.rend(); ++fork) {
    if (fork->id != timeline) continue;
    if (fork->cause == kCauseUndo) break;  // the cluster IDs say which timelines it resumed
    timeline = fork->parent;
    if (fork->cause == backup_contract::kCauseRestore) {
      timeline = RestoredTimeline(*fork, cluster, backups);
      last = fork->branch_revision;
    }
    // The undo of a recovery discards its parent, and continues the timeline before that.
    is_undone = !is_undone && fork->cause == kCauseUndoRecovery;
    if (timeline && (is_undone || last)) last_inherited_[*timeline] = is_undone ? 0 : *last;
  }
}

bool AbandonedBackups::Has(const api::EtcdBackup& backup) const {
  const LastRestore& restore = history_.last_restore;
  if (restore.source && IsSource(backup, *restore.source)) return false;
  const auto last = last_inherited_.find(TimelineOfBackup(backup));
  if (last == last_inherited_.end()) return IsPast(restore, backup.status.cluster_id);
  return backup.status.revision > last->second;
}

}  // namespace quorate::op::model
