#include "operator/controllers/restore/restore_decision.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "foundation/base/duration.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/names.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/phases.h"
#include "operator/controllers/restore/restore_approval.h"
#include "operator/controllers/restore/restore_keys.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/controllers/restore/restore_volumes.h"
#include "operator/controllers/restore/test_restore.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::restore {
namespace {

using api::RestorePhase;

// How long a restore may take before its message says how to undo it.
constexpr std::chrono::minutes kUndoHintAfter{10};

// Why the cluster's last restore cannot be undone; "": it can.
std::string ObstacleToUndo(const RestoreInput& input, const model::LastRestore& last_restore) {
  if (last_restore.past.empty())
    return DescribeCluster(input) + " has no earlier state to go back to";
  const std::string& previous = last_restore.past.back();
  if (std::ranges::find(last_restore.gone, previous) != last_restore.gone.end()) {
    return "the volumes from before EtcdRestore " + last_restore.name +
           " were deleted after its keepVolumesFor; restore from a backup instead";
  }
  if (!input.without_volumes.contains(previous)) return "";
  return "no usable volume is left from before EtcdRestore " + last_restore.name +
         "; restore from a backup instead";
}

bool CanUndo(const RestoreInput& input) {
  return ObstacleToUndo(input, model::HistoryOf(*input.cluster).last_restore).empty();
}

std::string UndoHint(const RestoreInput& input) {
  const auto began = model::BranchTimeOf(*input.cluster);
  const bool stuck = status::IsTrue(input.cluster->status.conditions, "Stalled") ||
                     (began && input.now - *began > kUndoHintAfter);
  if (!stuck || input.restore.spec.undo || !CanUndo(input)) return "";
  return "; if it does not finish, undo the restore: create an EtcdRestore with undo: true and "
         "safetyBackup.policy: Skip";
}

std::string PlanOfUndo(const RestoreInput& input, const model::LastRestore& last_restore) {
  return DescribeCluster(input) + " will go back to the volumes that were kept when EtcdRestore " +
         last_restore.name +
         " started. All writes since then will be lost. The revision will decrease, so clients "
         "that watch or cache keys must be restarted.";
}

// A source without a time or a revision is the backup alone, however far its archive continues.
std::string DescribeOmissions(const RestoreInput& input) {
  const api::RestoreSpec& source = *input.restore.spec.source;
  if (source.time || source.revision != 0) {
    if (!input.cluster->spec.auth.enabled) return "";
    return " Users and roles are not archived: they are restored as of the last full backup before "
           "that point.";
  }
  // The operator has chosen the end of the archive itself, if there was anything after the backup.
  if (input.restore.meta.annotations.contains(std::string(api::kAnnotationTotalLoss))) return "";
  const bool is_own = source.backup_ref && !input.source.foreign;
  if (is_own && !input.cluster->spec.archive) return "";
  return " Only the backup is restored: any writes that were archived after it are left out. To "
         "include them, create an EtcdRestore with source.revision or source.time.";
}

std::string PlanOf(const RestoreInput& input) {
  const api::RestoreSpec& source = *input.restore.spec.source;
  const std::int64_t found = input.restore.status.to_revision;
  const bool is_named = source.revision != 0 || (!source.time && input.source.revision != 0);
  std::string text = DescribeCluster(input) + " will be restored from " + DescribeSource(input) +
                     (!is_named && found != 0 ? " (revision " + std::to_string(found) + ")" : "") +
                     ". All later writes will be lost.";
  if (const std::int64_t newest = NewestRevision(*input.cluster, std::nullopt); newest != 0) {
    text += " The newest revision on record is " + std::to_string(newest) +
            "; the cluster may be further ahead.";
  }
  text += DescribeOmissions(input);
  const std::string current = model::RecordedClusterId(*input.cluster);
  if (current.empty()) {
    text += " The cluster is not serving any data, so no safety backup is taken.";
  } else if (input.without_volumes.contains(current)) {
    text += " No member has a usable volume, so the restore cannot be undone.";
  } else {
    text += " The current volumes are kept, so the restore can be undone.";
  }
  if (input.source.foreign) text += " The backup belongs to another cluster.";
  return text + DescribeTestResult(input.restore.status);
}

RestoreDecision IssueOrder(const RestoreInput& input) {
  const auto order = model::HistoryOf(*input.cluster).order;
  if (order && order->restore != input.restore.meta.uid) {
    return SetPhase(
        input, input.restore.status.phase,
        "waiting for EtcdRestore " + order->name + " to finish: " + input.cluster->status.message);
  }
  if (auto renewal = RenewTestRestore(input)) return *std::move(renewal);
  RestoreDecision decision =
      SetPhase(input, RestorePhase::kRestoring, DescribeCluster(input) + " is stopping its members",
               RestoreAction::kIssueOrder);
  decision.status.from_revision = NewestRevision(*input.cluster, input.safety);
  return decision;
}

// Reports the progress after the order was executed and the old cluster was shut down.
RestoreDecision ReportProgress(const RestoreInput& input, const model::LastRestore& last_restore) {
  const api::EtcdCluster& cluster = *input.cluster;
  if (last_restore.restore != input.restore.meta.uid) {
    return FailRestore(input, "GaveWay",
                       "EtcdRestore " + last_restore.name +
                           " replaced this restore before the cluster was serving");
  }
  if (!last_restore.failure.empty()) {
    return FailRestore(input, "RestoredDiffers",
                       DescribeCluster(input) + " is not serving clients, because " +
                           last_restore.failure + ". Restore from another backup" +
                           (CanUndo(input) ? ", or create an EtcdRestore with undo: true" : ""));
  }
  if (IsServing(cluster)) {
    const bool forever = input.restore.spec.keep_volumes_for.count() == 0;
    const std::string kept = forever ? "until you delete them" : "for spec.keepVolumesFor";
    const std::string volumes =
        CanUndo(input) ? "the previous volumes are kept " + kept
                       : "no usable volume is left from before, so this cannot be undone";
    RestoreDecision decision =
        SetPhase(input, RestorePhase::kCompleted,
                 DescribeCluster(input) + " is serving the restored data; " + volumes);
    // Unusable PVCs expire too.
    SetVolumesKept(input.restore, decision.status, input.now);
    return decision;
  }
  return SetPhase(
      input, RestorePhase::kRestoring,
      DescribeCluster(input) + " is being restored: " + cluster.status.message + UndoHint(input));
}

// Takes the safety backup, if one is needed, and then issues the order.
RestoreDecision StartRestore(const RestoreInput& input) {
  auto backup = SkipsSafetyBackup(input) ? std::nullopt : DecideSafetyBackup(input);
  return backup ? *std::move(backup) : IssueOrder(input);
}

// Every step before the order. Each pass checks all of them again, the approval too.
RestoreDecision Propose(const RestoreInput& input, const model::LastRestore& last_restore) {
  const api::EtcdRestore& restore = input.restore;
  if (restore.spec.undo) {
    const std::string obstacle = ObstacleToUndo(input, last_restore);
    if (!obstacle.empty()) return FailRestore(input, "NothingToUndo", obstacle);
  } else if (!input.source.problem.empty()) {
    return SetPhase(input, RestorePhase::kPending, input.source.problem);
  } else if (auto test = DecideTestRestore(input)) {
    return *std::move(test);
  }
  RestoreInput planned = input;
  api::EtcdRestoreStatus& status = planned.restore.status;
  status.plan = restore.spec.undo ? PlanOfUndo(input, last_restore) : PlanOf(input);
  if (!restore.spec.undo) SetRestorePoint(input, status);
  const auto& source = restore.spec.source;
  if (source && !source->time && source->revision == 0 && status.content_hash.empty()) {
    status.content_hash = input.source.content_hash;
  }
  if (!status.plan_id_required.empty()) status.plan += " Note: " + status.plan_id_required + ".";
  status.plan_id = PlanIdOf(planned);
  if (!IsApproved(planned.restore)) return AwaitApproval(planned);
  if (!input.blocked_by.empty()) {
    const bool begun = status.phase == RestorePhase::kSafetyBackup;
    return AwaitOtherRestore(planned, begun ? status.phase : RestorePhase::kAwaitingApproval);
  }
  return StartRestore(planned);
}

RestoreDecision Inspect(const RestoreInput& input) {
  const std::string name = "EtcdCluster " + input.restore.meta.name;
  if (!input.inspection) {
    if (!input.source.problem.empty()) {
      return SetPhase(input, RestorePhase::kPending, input.source.problem);
    }
    return SetPhase(input, RestorePhase::kRestoring,
                    name + " is being created from " + input.source.name,
                    RestoreAction::kCreateInspectionCluster);
  }
  if (IsServing(*input.inspection)) {
    const api::Condition* const ignored =
        status::FindCondition(input.inspection->status.conditions, "SpecPartlyIgnored");
    return SetPhase(input, RestorePhase::kCompleted,
                    name + " is serving the restored data read-only at " +
                        input.inspection->status.endpoints.client +
                        "; it is deleted together with this EtcdRestore" +
                        (ignored != nullptr ? ". Note: " + ignored->message : ""));
  }
  return SetPhase(input, RestorePhase::kRestoring,
                  name + " is not serving yet: " + input.inspection->status.message);
}

// Everything except the timeout of a restore that never starts.
RestoreDecision DecideNext(const RestoreInput& input) {
  const api::EtcdRestore& restore = input.restore;
  if (!input.invalid.empty()) return FailRestore(input, "InvalidSpec", input.invalid);
  if (!input.cluster) {
    return SetPhase(input, restore.status.phase,
                    DescribeCluster(input) + " does not exist; create it");
  }
  if (restore.spec.mode == api::RestoreMode::kInspect) return Inspect(input);
  if (api::AwaitsAdoption(*input.cluster)) {
    return SetPhase(input, restore.status.phase,
                    DescribeCluster(input) + " was re-created and is adopting its objects");
  }
  if (const auto history = model::ReadHistory(*input.cluster); !history.ok()) {
    return SetPhase(input, restore.status.phase,
                    DescribeCluster(input) + " is stalled: " + history.error().message);
  }
  RestoreInput checked = input;
  if (restore.status.phase != RestorePhase::kRestoring) {
    checked.restore.status.plan_id_required = WhyPlanIdIsRequired(input);
  }
  if (restore.spec.mode == api::RestoreMode::kKeys) return DecideKeys(checked);
  const model::LastRestore last_restore = model::HistoryOf(*input.cluster).last_restore;
  if (model::IsDone(last_restore, restore.meta.uid)) return ReportProgress(input, last_restore);
  const auto order = model::HistoryOf(*input.cluster).order;
  if (order && order->restore == restore.meta.uid) {
    const std::string& progress = input.cluster->status.message;
    return SetPhase(input, RestorePhase::kRestoring,
                    DescribeCluster(input) + " is stopping its members" +
                        (progress.empty() ? "" : ": " + progress));
  }
  if (restore.status.phase == RestorePhase::kRestoring) {
    return FailRestore(input, "Withdrawn",
                       "the restore was cancelled before it started; " + DescribeCluster(input) +
                           " keeps its data");
  }
  return Propose(checked, last_restore);
}

}  // namespace

RestoreDecision DecideRestore(const RestoreInput& input) {
  RestoreDecision next = DecideNext(input);
  const api::EtcdRestore& restore = input.restore;
  api::EtcdRestore after = restore;
  after.status = next.status;
  const bool waits = next.status.phase == RestorePhase::kPending ||
                     (next.status.phase == RestorePhase::kAwaitingApproval && !IsApproved(after));
  const api::Time begun = restore.meta.created.value_or(input.now);
  if (!waits || input.now - begun < restore.spec.approve_within) return next;
  // Retention could not delete its backup while it waited.
  return FailRestore(input, "NotApproved",
                     "the restore was not approved, or could not start, within " +
                         FormatDuration(restore.spec.approve_within) +
                         " (spec.approveWithin), so retention may now delete its backup; create a "
                         "new EtcdRestore. Last status: " +
                         next.status.message);
}

bool HasPrecedence(const api::EtcdRestore& other, const api::EtcdRestore& restore,
                   const api::EtcdCluster& cluster) {
  const auto has_begun = [](const api::EtcdRestore& one) {
    return one.status.phase == RestorePhase::kSafetyBackup ||
           one.status.phase == RestorePhase::kRestoring;
  };
  const bool same = other.spec.cluster_ref == restore.spec.cluster_ref &&
                    other.spec.mode == api::RestoreMode::kInPlace &&
                    other.meta.uid != restore.meta.uid;
  // A restore whose order was executed may never serve, so it must not block the next one.
  const bool executed = model::IsDone(model::HistoryOf(cluster).last_restore, other.meta.uid);
  if (!same || executed || !has_begun(other)) return false;
  if (!has_begun(restore)) return true;
  return std::tie(other.meta.created, other.meta.uid) <
         std::tie(restore.meta.created, restore.meta.uid);
}

std::string SafetyBackupName(const api::EtcdRestore& restore) {
  return restore.meta.name + "-before";
}

std::int64_t NewestRevision(const api::EtcdCluster& cluster,
                            const std::optional<api::EtcdBackup>& safety) {
  const api::LastBackupStatus& backup = cluster.status.backup;
  // A restored cluster started at its floor, far above the backup that it was restored from.
  const model::LastRestore last_restore = model::HistoryOf(cluster).last_restore;
  const bool was_restored = last_restore.source && !model::RecordedClusterId(cluster).empty();
  return std::max({backup.last_successful_revision, backup.archived_revision,
                   was_restored ? last_restore.floor : 0, safety ? safety->status.revision : 0});
}

}  // namespace quorate::op::controllers::restore
