// Timelines: the record of every event that forked an EtcdCluster's history.
//
// A restore, an undo and a quorum recovery each start a timeline. Backup and archive pods copy the
// entries from the History into the backup store.
//
// Invariants: an entry is complete before the new members accept a write, and never changes then.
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

inline constexpr const char* kCauseUndo = "Undo";
inline constexpr const char* kCauseUndoRecovery = "UndoRecovery";

// On a base backup, which the operator takes automatically: the name of the cluster.
inline constexpr std::string_view kLabelBaseBackup = "quorate.dev/base-backup";

inline bool IsBaseBackup(const api::EtcdBackup& backup) {
  return backup.meta.labels.contains(std::string(kLabelBaseBackup));
}

// The most recent timelines, oldest first, without that of a restore that is not serving yet.
std::vector<backup_contract::Timeline> TimelinesOf(const api::EtcdCluster& cluster);
std::string CurrentTimelineId(const api::EtcdCluster& cluster);
// When the current timeline started. nullopt: the cluster has never branched, or an operator from
// before timelines restored it.
std::optional<api::Time> BranchTimeOf(const api::EtcdCluster& cluster);

// The same for a caller that has parsed the cluster's history.
std::vector<Timeline> TimelinesOf(const api::EtcdCluster& cluster, const History& history);
std::string CurrentTimelineId(const History& history);
std::optional<api::Time> BranchTimeOf(const History& history);

// Appends `next`, with its ID, parent and start. `uid` is the cluster's.
void StartTimeline(History& history, const std::string& uid, Timeline next, api::Time now);
// Starts the timeline on which the members that the last recovery or its undo left behind return.
void StartUndoRecoveryTimeline(History& history, const std::string& uid,
                               const std::string& cluster_id, api::Time now);
// Appends nothing if this recovery has its timeline already: the survivor may need several pods.
void StartRecoveryTimeline(History& history, const std::string& uid, const std::string& cluster_id,
                           api::Time now);

// How many revisions a cluster at revision `newest` has written since `revision` of `timeline`. The
// jump at a restore does not count. nullopt: that point is not a known ancestor.
std::optional<std::int64_t> RevisionsSince(const std::vector<Timeline>& timelines,
                                           std::int64_t newest, const std::string& timeline,
                                           std::int64_t revision);

}  // namespace quorate::op::model
