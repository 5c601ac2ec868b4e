#include "operator/model/restore_record.h"

#include <algorithm>
#include <utility>

#include "operator/api/names.h"
#include "operator/model/encryption.h"
#include "operator/model/timeline.h"

namespace quorate::op::model {
namespace {

// An upper bound for the revision at which the last restore started. `newest` is the highest
// revision that its backups show, and `formed` says whether it has a cluster ID.
std::int64_t StartRevisionMax(const LastRestore& last_restore, std::int64_t newest, bool formed) {
  const bool is_undo = !last_restore.restores.empty() && !last_restore.source;
  if (is_undo) return last_restore.floor;  // the kept volumes are below it
  if (last_restore.source_revision != 0) {
    // A source that was never restored may name a revision that does not exist.
    return formed ? last_restore.source_revision + RevisionBumpOf(last_restore)
                  : last_restore.floor;
  }
  // The bump was the whole floor, and a backup is never newer than its cluster.
  return newest > last_restore.floor ? newest : 2 * last_restore.floor;
}

// The timeline on which the cluster with this ID was replaced; empty: no record tells it.
// `newest_id` is the cluster ID of the newest timeline.
std::string LastTimelineOf(const History& history, const std::string& id,
                           const std::string& newest_id) {
  if (id == newest_id) return CurrentTimelineId(history);
  const auto& timelines = history.timelines;
  const auto next =
      std::ranges::find(timelines.rbegin(), timelines.rend(), id, &Timeline::parent_cluster);
  return next == timelines.rend() ? std::string() : next->parent;
}

void StartRestoreTimeline(const api::EtcdCluster& cluster, const RestoreOrder& order,
                          const LastRestore& before, api::Time now, History& history) {
  history.timelines = TimelinesOf(cluster);  // without that of a restore that never served
  std::string parent_cluster = RecordedClusterId(cluster);
  if (parent_cluster.empty() && !before.past.empty()) parent_cluster = before.past.back();
  Timeline next{.cause = order.source ? backup_contract::kCauseRestore : kCauseUndo,
                .branch_revision = order.source_revision,
                .source = order.source_path,
                .parent_cluster = parent_cluster};
  if (!order.source) {
    const std::string& returning = before.past.back();
    next.fork_timeline = LastTimelineOf(history, returning, parent_cluster);
    if (!next.fork_timeline.empty()) next.fork_cluster = returning;
  }
  StartTimeline(history, cluster.meta.uid, std::move(next), now);
}

}  // namespace

bool IsPast(const LastRestore& last_restore, const std::string& cluster_id) {
  return !cluster_id.empty() &&
         std::ranges::find(last_restore.past, cluster_id) != last_restore.past.end();
}

bool IsDone(const LastRestore& last_restore, const std::string& restore) {
  return std::ranges::find(last_restore.restores, restore) != last_restore.restores.end();
}

std::int64_t RevisionBumpOf(const LastRestore& last_restore) {
  return std::max(last_restore.floor - last_restore.source_revision, kRevisionBumpMin);
}

std::string RecordedClusterId(const api::EtcdCluster& cluster) {
  return RecordedClusterId(cluster, HistoryOf(cluster));
}

std::string RecordedClusterId(const api::EtcdCluster& cluster, const History& history) {
  const LastRestore& last_restore = history.last_restore;
  const auto found = cluster.meta.annotations.find(std::string(api::kAnnotationClusterId));
  const bool latched = found != cluster.meta.annotations.end() && !found->second.empty();
  if (latched && !IsPast(last_restore, found->second)) return found->second;
  const std::string& in_status = cluster.status.cluster_id;
  return IsPast(last_restore, in_status) ? "" : in_status;
}

std::int32_t VoterCountOf(const api::EtcdCluster& cluster) {
  return cluster.status.voters > 0 ? cluster.status.voters : cluster.spec.replicas;
}

std::optional<std::string> ObstacleToUndo(const LastRestore& last_restore, std::int64_t volumes) {
  if (last_restore.past.empty()) return "the cluster has no earlier state to go back to";
  const std::string before = " from before EtcdRestore " + last_restore.name;
  if (std::ranges::count(last_restore.gone, last_restore.past.back()) > 0) {
    return "the volumes" + before + " were deleted after its keepVolumesFor";
  }
  if (volumes == 0) return "no usable volume is left" + before;
  if (2 * volumes > last_restore.past_voters) return std::nullopt;
  return "the volumes" + before + " have no quorum (" + std::to_string(volumes) + " of " +
         std::to_string(last_restore.past_voters) +
         "); docs/troubleshoot/recover-from-volumes.md says how to read them";
}

Result<AnnotationChanges> BeginRestore(const api::EtcdCluster& cluster, const std::string& restore,
                                       api::Time now) {
  History history = TRY(ReadHistory(cluster));
  const std::optional<RestoreOrder> order = std::exchange(history.order, std::nullopt);
  if (!order || order->restore != restore) {
    return Error{Code::kFailedPrecondition,
                 "the cluster has no pending order from EtcdRestore " + restore};
  }
  LastRestore before = history.last_restore;
  // If the cluster was bootstrapped from a backup, its revisions are already above the first floor.
  const auto& bootstrap = cluster.spec.bootstrap;
  const auto& timelines = history.timelines;  // spec.bootstrap may have been removed since
  const bool restored =
      (bootstrap && bootstrap->restore) ||
      (!timelines.empty() && timelines[0].cause == backup_contract::kCauseRestore);
  if (before.restores.empty() && restored) before.floor = kRevisionBumpMin;
  LastRestore& after = history.last_restore;
  after.restore = order->restore;
  after.name = order->name;
  after.source = order->source;
  after.source_revision = order->source_revision;
  const std::string ended = RecordedClusterId(cluster);
  std::int64_t started = StartRevisionMax(before, order->revision, !ended.empty());
  for (const Timeline& timeline : timelines) started = std::max(started, timeline.start_revision);
  // The margin covers the writes that no backup shows.
  after.floor = std::max(started, order->revision) + kRevisionBumpMin;
  after.restores.push_back(order->restore);
  after.content_hash = order->content_hash;
  after.failure.clear();
  after.failure_reason.clear();
  std::optional<std::string> current;  // the ID of the cluster that an undo restarts
  if (!order->source) {
    const bool gone = !before.past.empty() &&
                      std::ranges::find(before.gone, before.past.back()) != before.gone.end();
    if (before.past.empty() || gone) {
      return Error{Code::kFailedPrecondition,
                   "the cluster has no retained volumes with an earlier state"};
    }
    current = before.past.back();
    after.past.pop_back();
    after.past_voters = 0;
  }
  // A newly bootstrapped cluster starts in the TLS mode of spec.tls. Members that an undo restarts
  // still have their old peer URLs, so they accept both TLS and plaintext until those are updated.
  std::optional<std::string> encryption;
  const bool switched = cluster.meta.annotations.contains(std::string(api::kAnnotationEncryption));
  if (switched && !order->source) {
    encryption = FormatEncryptionRecord(
        UsesTls(cluster) ? api::Encryption::kPreferTls : api::Encryption::kPreferPlaintext,
        std::nullopt);
  }
  if (!ended.empty()) {
    after.past.push_back(ended);
    after.past_voters = VoterCountOf(cluster);
  }
  StartRestoreTimeline(cluster, *order, before, now, history);
  // The restored data is compared with the stores again, unless there is nothing else to find.
  Comparison& comparison = history.position.comparison;
  const bool had_offer = !comparison.offer.empty();
  if (had_offer || comparison.holds_clients) comparison = {};
  AnnotationChanges changes = WriteHistory(history);
  if (had_offer) changes[std::string(api::kAnnotationNewerBackup)] = std::nullopt;
  changes[std::string(api::kAnnotationClusterId)] = current;
  changes[std::string(api::kAnnotationEncryption)] = encryption;
  changes[std::string(api::kAnnotationRecover)] = std::nullopt;
  changes[std::string(api::kAnnotationUndoRecovery)] = std::nullopt;
  return changes;
}

}  // namespace quorate::op::model
