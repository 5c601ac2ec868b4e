// Timelines: the record of every event that forked an EtcdCluster's history.
//
// A restore, an undo and a quorum recovery each start a timeline. The record is an annotation, so
// it survives when the EtcdCluster is re-created from a saved manifest. Backup and archive pods
// copy it into the backup store.
//
// Invariants: an entry is written before the new members accept a write, and never changes.
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/contract/contract.h"
#include "operator/api/backup_kinds.h"
#include "operator/model/restore_record.h"

namespace quorate::op::model {

inline constexpr std::string_view kAnnotationTimelines = "quorate.dev/timelines";

// On a base backup, which the operator takes automatically: the name of the cluster.
inline constexpr std::string_view kLabelBaseBackup = "quorate.dev/base-backup";

inline bool IsBaseBackup(const api::EtcdBackup& backup) {
  return backup.meta.labels.contains(std::string(kLabelBaseBackup));
}

// The most recent timelines, oldest first. Empty if the cluster has never branched.
std::vector<backup_contract::Timeline> TimelinesOf(const api::EtcdCluster& cluster);
std::string CurrentTimelineId(const api::EtcdCluster& cluster);
// When the current timeline started. nullopt: the cluster has never branched, or an operator from
// before timelines restored it.
std::optional<api::Time> BranchTimeOf(const api::EtcdCluster& cluster);

// Each of these returns the annotation that starts a timeline at `now`.

// For the restore or the undo that the order asks for.
AnnotationChanges BranchForRestore(const api::EtcdCluster& cluster, const RestoreOrder& order,
                                   api::Time now);
// For a new cluster that was restored from `source`. Empty if the cluster has a timeline already.
AnnotationChanges BranchForBootstrap(const api::EtcdCluster& cluster, const std::string& source,
                                     api::Time now);
// Empty if this recovery has its timeline already: the surviving member may need several pods.
AnnotationChanges BranchForRecovery(const api::EtcdCluster& cluster, api::Time now);
AnnotationChanges BranchForUndoOfRecovery(const api::EtcdCluster& cluster, api::Time now);

}  // namespace quorate::op::model
