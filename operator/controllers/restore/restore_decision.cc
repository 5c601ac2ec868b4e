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
#include "operator/controllers/restore/restore_plan.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/controllers/restore/restore_volumes.h"
#include "operator/controllers/restore/test_restore.h"
#include "operator/model/restore_record.h"
#include "operator/model/restore_target.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::restore {
namespace {

using api::RestorePhase;

// How long a restore may run without a failure before its message says how to undo it.
constexpr std::chrono::minutes kUndoHintAfter{10};

std::string UndoHint(const RestoreInput& input) {
  const auto began = model::BranchTimeOf(input.history);
  const bool is_offered = std::ranges::count(input.cluster->status.choices,
                                             api::ChoiceAction::kUndo, &api::Choice::action) > 0;
  const bool stuck = is_offered || status::IsTrue(input.cluster->status.conditions, "Stalled") ||
                     (began && input.now - *began > kUndoHintAfter);
  if (!stuck || input.restore.spec.undo || ObstacleToUndo(input)) return "";
  return "; to go back to the previous data: kubectl quorate -n " +
         input.restore.meta.namespace_name + " restore " + input.cluster->meta.name + " --undo";
}

// What holds up the cluster's order. Its message may still be about other work, such as an update.
std::string DescribeOrderDelay(const api::EtcdCluster& cluster) {
  if (cluster.spec.paused || status::IsTrue(cluster.status.conditions, "Stalled"))
    return "; " + cluster.status.message;
  const api::PlanStatus& plan = cluster.status.plan;
  if (plan.operation != api::Operation::kRestore || plan.waiting_for.empty()) return "";
  return "; the cluster is waiting for " + plan.waiting_for;
}

RestoreDecision IssueOrder(const RestoreInput& input) {
  const auto& order = input.history.order;
  if (order && order->restore != input.restore.meta.uid) {
    return SetPhase(input, input.restore.status.phase,
                    "waiting for EtcdRestore " + order->name + " to finish" +
                        DescribeOrderDelay(*input.cluster));
  }
  if (auto renewal = RenewTestRestore(input)) return *std::move(renewal);
  RestoreDecision decision =
      SetPhase(input, RestorePhase::kRestoring, DescribeCluster(input) + " is stopping its members",
               RestoreAction::kIssueOrder);
  decision.status.from_revision = NewestRevision(input);
  // After a loss of the quorum, the restore goes on without a backup that has not started.
  if (input.safety && input.safety->status.phase == api::BackupPhase::kPending)
    decision.status.safety_backup.clear();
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
    // Release 0.3 recorded no reason, and knew only this one.
    const std::string& reason = last_restore.failure_reason;
    return FailRestore(input, reason.empty() ? "RestoredDiffers" : reason.c_str(),
                       DescribeCluster(input) + " is not serving clients, because " +
                           last_restore.failure + "; its status.choices lists what remains");
  }
  if (IsServing(cluster)) {
    const bool forever = input.restore.spec.keep_volumes_for.count() == 0;
    const std::string kept = forever ? "until you delete them" : "for spec.keepVolumesFor";
    const auto obstacle = ObstacleToUndo(input);
    const std::string volumes = obstacle ? "this cannot be undone, because " + *obstacle
                                         : "the previous volumes are kept " + kept;
    const char* const data =
        input.restore.spec.undo ? "the data from its kept volumes again" : "the restored data";
    RestoreDecision decision =
        SetPhase(input, RestorePhase::kCompleted,
                 DescribeCluster(input) + " is serving " + data + "; " + volumes);
    // Unusable PVCs expire too.
    SetVolumesKept(input.restore, decision.status, input.now);
    return decision;
  }
  // The members have their data, so the planner treats this like any other outage.
  const api::Condition* const lost = status::FindCondition(cluster.status.conditions, "QuorumLost");
  if (lost != nullptr && lost->status == api::ConditionStatus::kTrue &&
      lost->last_transition >= model::BranchTimeOf(input.history) &&
      input.now - lost->last_transition.value_or(input.now) >= model::kRestoreFailsAfter) {
    return FailRestore(input, "NoQuorum",
                       DescribeCluster(input) + " has its data, but no quorum: " +
                           cluster.status.message + UndoHint(input));
  }
  const std::string& progress = cluster.status.message;
  return SetPhase(input, RestorePhase::kRestoring,
                  (progress.empty() ? DescribeCluster(input) + " is being restored" : progress) +
                      UndoHint(input));
}

// Takes the safety backup, if one is needed, and then issues the order.
RestoreDecision StartRestore(const RestoreInput& input) {
  auto backup = SkipsSafetyBackup(input) ? std::nullopt : DecideSafetyBackup(input);
  return backup ? *std::move(backup) : IssueOrder(input);
}

// The planner has confirmed that loss before it created the restore.
bool IsMadeForLoss(const api::EtcdRestore& restore) {
  return restore.meta.labels.contains(std::string(api::kLabelClusterUid));
}

// The operator creates a restore for one loss. Its approval must not outlive that loss.
bool IsSuperseded(const RestoreInput& input) {
  const api::ObjectMeta& meta = input.restore.meta;
  if (!IsMadeForLoss(input.restore)) return false;
  // Members with a quorum may still lack the writes of another copy.
  const model::Comparison& comparison = input.history.position.comparison;
  const bool lacks_data = comparison.holds_clients || !comparison.others.empty();
  return (status::IsTrue(input.cluster->status.conditions, "Available") && !lacks_data) ||
         (meta.created && model::BranchTimeOf(input.history) > meta.created);
}

// Every step before the order. Each pass checks all of them again, the approval too.
RestoreDecision Propose(const RestoreInput& input) {
  const api::EtcdRestore& restore = input.restore;
  if (IsSuperseded(input)) {
    RestoreDecision end = FailRestore(
        input, "GaveWay",
        "nothing was changed, because " + DescribeCluster(input) + " has recovered in another way");
    end.action = RestoreAction::kDeletePod;
    return end;
  }
  if (const auto obstacle = ObstacleInCluster(input))
    return Block(input, DescribeCluster(input) + " " + *obstacle);
  if (restore.spec.undo) {
    const auto obstacle = ObstacleToUndo(input);
    if (obstacle)
      return FailRestore(input, "NothingToUndo", *obstacle + "; restore from a backup instead");
  } else if (!input.source.problem.empty()) {
    return SetPhase(input, RestorePhase::kPending, input.source.problem);
  } else if (auto test = DecideTestRestore(input)) {
    return *std::move(test);
  }
  const auto outage = OutageOf(input);
  if (outage && *outage < model::kQuorumLossAfter && !IsMadeForLoss(restore)) {
    const bool begun = restore.status.phase == RestorePhase::kSafetyBackup;
    return SetPhase(input, begun ? restore.status.phase : RestorePhase::kPending,
                    "waiting to see whether " + DescribeCluster(input) + " regains its quorum");
  }
  RestoreInput planned = input;
  api::EtcdRestoreStatus& status = planned.restore.status;
  if (const auto& source = restore.spec.source) {
    SetRestorePoint(input, status);
    const bool is_backup_alone = model::RestoreTargetArguments(*source).empty();
    if (is_backup_alone && status.content_hash.empty())
      status.content_hash = input.source.content_hash;
  }
  if (auto wait = SubmitPlan(planned, MakeRestorePlan(planned))) return *std::move(wait);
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
  if (input.inspection->status.plan.wait_reason == api::WaitReason::kRestoreFailed) {
    return FailRestore(input, "MemberNotStarted",
                       name + ": " + input.inspection->status.plan.reason);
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
  if (!input.cluster && restore.status.phase == RestorePhase::kRestoring) {
    return FailRestore(input, "ClusterDeleted",
                       DescribeCluster(input) +
                           " was deleted during the restore; to get its data back, create it again "
                           "with spec.bootstrap.restore, or with kubectl quorate restore");
  }
  if (!input.cluster) {
    return SetPhase(input, restore.status.phase,
                    DescribeCluster(input) + " does not exist; create it");
  }
  if (restore.spec.mode == api::RestoreMode::kInspect) return Inspect(input);
  if (api::AwaitsAdoption(*input.cluster)) {
    return SetPhase(input, restore.status.phase,
                    DescribeCluster(input) + " was re-created and is adopting its objects");
  }
  if (input.history_error) {
    return SetPhase(input, restore.status.phase,
                    DescribeCluster(input) + " is stalled: " + input.history_error->message);
  }
  RestoreInput checked = input;
  if (restore.status.phase != RestorePhase::kRestoring) {
    checked.restore.status.plan_id_required = WhyPlanIdIsRequired(input);
  }
  if (api::RestoresKeys(restore.spec)) return DecideKeys(checked);
  const model::LastRestore& last_restore = input.history.last_restore;
  if (model::IsDone(last_restore, restore.meta.uid)) return ReportProgress(input, last_restore);
  const auto& order = input.history.order;
  if (order && order->restore == restore.meta.uid) {
    return SetPhase(
        input, RestorePhase::kRestoring,
        DescribeCluster(input) + " is stopping its members" + DescribeOrderDelay(*input.cluster));
  }
  for (const model::StartedRestore& started : input.history.started) {
    if (started.uid != restore.meta.uid || started.failure.empty()) continue;
    return FailRestore(input, kReasonBlocked,
                       "nothing was changed, and the approval has lapsed: " + started.failure +
                           "; create a new EtcdRestore");
  }
  if (restore.status.phase == RestorePhase::kRestoring) {
    // A cancellation leaves the record of the start. `kubectl replace` drops it with the order, if
    // neither has been copied to the status yet.
    const bool is_recorded = std::ranges::count(input.history.started, restore.meta.uid,
                                                &model::StartedRestore::uid) > 0;
    if (IsMadeForLoss(restore) && !is_recorded) {
      return SetPhase(input, RestorePhase::kPending,
                      DescribeCluster(input) + " was replaced, so the restore starts again");
    }
    return FailRestore(input, "Withdrawn",
                       "the restore was cancelled before it started; " + DescribeCluster(input) +
                           " keeps its data");
  }
  return Propose(checked);
}

}  // namespace

void LoadHistory(RestoreInput& input) {
  if (!input.cluster) return;
  auto history = model::ReadHistory(*input.cluster);
  input.history_error = history.ok() ? std::nullopt : std::optional(history.error());
  input.history = history.ok() ? *std::move(history) : model::History();
}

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
                   const model::History& history) {
  const auto has_begun = [](const api::EtcdRestore& one) {
    return one.status.phase == RestorePhase::kSafetyBackup ||
           one.status.phase == RestorePhase::kRestoring;
  };
  const bool same = other.spec.cluster_ref == restore.spec.cluster_ref &&
                    other.spec.mode == api::RestoreMode::kInPlace &&
                    other.meta.uid != restore.meta.uid;
  // A restore whose order was executed may never serve, so it must not block the next one.
  const bool executed = model::IsDone(history.last_restore, other.meta.uid);
  if (!same || executed || !has_begun(other)) return false;
  if (!has_begun(restore)) return true;
  return std::tie(other.meta.created, other.meta.uid) <
         std::tie(restore.meta.created, restore.meta.uid);
}

std::string SafetyBackupName(const api::EtcdRestore& restore) {
  const std::string& recorded = restore.status.safety_backup;
  return recorded.empty() ? restore.meta.name + "-before" : recorded;
}

}  // namespace quorate::op::controllers::restore
