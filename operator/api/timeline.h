// Timelines: the record of every event that forked an EtcdCluster's history.
//
// A restore, an undo and a quorum recovery each start a timeline. The record is an annotation, so
// it survives when the EtcdCluster is re-created from a saved manifest. Backup and archive pods
// copy it into the backup store.
//
// Invariants: an entry is written before the new members take a write, and never changes.
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/backup_kinds.h"
#include "api/restore_record.h"
#include "base/backup_contract.h"

namespace quorate::api {

inline constexpr std::string_view kAnnotationTimelines = "quorate.dev/timelines";

// On a base backup, an EtcdBackup that the operator took by itself: the name of the cluster.
inline constexpr std::string_view kLabelBaseBackup = "quorate.dev/base-backup";

inline bool IsBaseBackup(const EtcdBackup& backup) {
  return backup.meta.labels.contains(std::string(kLabelBaseBackup));
}

// The most recent timelines, oldest first. Empty if the cluster has never branched.
std::vector<backup_contract::Timeline> TimelinesOf(const EtcdCluster& cluster);
std::string CurrentTimelineId(const EtcdCluster& cluster);
// When the current timeline started. nullopt: the cluster has never branched, or an operator from
// before timelines restored it.
std::optional<Time> BranchTimeOf(const EtcdCluster& cluster);

// Each of these returns the annotation that starts a timeline at `now`.

// For the restore or the undo that the order asks for.
AnnotationChanges BranchForRestore(const EtcdCluster& cluster, const ReturnOrder& order, Time now);
// For a new cluster that was restored from `source`. Empty if the cluster has a timeline already.
AnnotationChanges BranchForBootstrap(const EtcdCluster& cluster, const std::string& source,
                                     Time now);
// Empty if this recovery has its timeline already: the surviving member may need several pods.
AnnotationChanges BranchForRecovery(const EtcdCluster& cluster, Time now);
AnnotationChanges BranchForUndoOfRecovery(const EtcdCluster& cluster, Time now);

}  // namespace quorate::api
