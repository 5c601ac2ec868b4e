#include "controllers/return_decision.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "api/cluster_identity.h"
#include "api/names.h"
#include "api/restore_record.h"
#include "api/timeline.h"
#include "base/duration.h"
#include "controllers/phases.h"
#include "controllers/restore_approval.h"
#include "controllers/restore_volumes.h"
#include "controllers/return_keys.h"
#include "controllers/return_steps.h"
#include "controllers/return_trial.h"
#include "status/conditions.h"

namespace quorate::controllers {
namespace {

using api::ReturnPhase;

// How long a restore may take before its message says how to undo it.
constexpr std::chrono::minutes kUndoHintAfter{10};

std::string UndoHint(const ReturnInput& input) {
  const auto began = api::BranchTimeOf(*input.cluster);
  const bool stuck = status::IsTrue(input.cluster->status.conditions, "Stalled") ||
                     (began && input.now - *began > kUndoHintAfter);
  if (!stuck || input.restore.spec.undo) return "";
  return "; if it cannot, undo the restore: create an EtcdRestore with undo: true and "
         "safetyBackup.policy: Skip";
}

std::string PlanOfUndo(const ReturnInput& input, const api::Incarnation& incarnation) {
  return ClusterOf(input) + " goes on with the volumes that were kept when EtcdRestore " +
         incarnation.name +
         " began. Changes made since then are lost to its clients. Revisions fall back, so clients "
         "that watch or cache must be restarted.";
}

std::string PlanOf(const ReturnInput& input) {
  const std::int64_t found = input.restore.status.to_revision;
  const bool by_time = input.restore.spec.source->time.has_value();
  std::string text = ClusterOf(input) + " returns to " + StateOf(input) +
                     (by_time && found != 0 ? " (revision " + std::to_string(found) + ")" : "") +
                     ". All later changes are lost to its clients";
  const std::int64_t newest = NewestRevision(*input.cluster, std::nullopt);
  if (newest != 0) text += "; it has had revision " + std::to_string(newest) + " or more";
  text += api::RecordedClusterId(*input.cluster).empty()
              ? ". It is not serving any data now, so no safety backup is taken."
              : ". Its volumes are kept, and undo brings them back.";
  if (input.source.foreign) text += " The backup is of another cluster.";
  return text + OutcomeOfTrial(input.restore.status);
}

ReturnDecision HandOver(const ReturnInput& input) {
  const auto order = api::OrderOf(*input.cluster);
  if (order && order->restore != input.restore.meta.uid) {
    return BeInPhase(input, input.restore.status.phase,
                     "waits until EtcdRestore " + order->name +
                         " was carried out: " + input.cluster->status.message);
  }
  if (auto renewal = RenewTestRestore(input)) return *std::move(renewal);
  ReturnDecision decision =
      BeInPhase(input, ReturnPhase::kRestoring, ClusterOf(input) + " stops its members",
                ReturnAction::kHandOver);
  decision.status.from_revision = NewestRevision(*input.cluster, input.safety);
  return decision;
}

// The order was carried out: the old cluster has given way.
ReturnDecision Follow(const ReturnInput& input, const api::Incarnation& incarnation) {
  const api::EtcdCluster& cluster = *input.cluster;
  if (incarnation.restore != input.restore.meta.uid) {
    return GiveUp(input, "GaveWay",
                  "EtcdRestore " + incarnation.name + " followed before the cluster had served");
  }
  if (!incarnation.difference.empty()) {
    return GiveUp(input, "RestoredDiffers",
                  ClusterOf(input) + " serves nobody, because " + incarnation.difference +
                      ". Take the return back (an EtcdRestore with undo: true), or return to "
                      "another backup");
  }
  if (Serves(cluster)) {
    const bool for_ever = input.restore.spec.keep_volumes_for.count() == 0;
    ReturnDecision decision = BeInPhase(
        input, ReturnPhase::kCompleted,
        ClusterOf(input) + " serves the earlier state; the volumes from before are kept " +
            (for_ever ? "until somebody deletes them" : "as spec.keepVolumesFor says"));
    PromiseVolumes(input.restore, decision.status, input.now);
    return decision;
  }
  return BeInPhase(
      input, ReturnPhase::kRestoring,
      ClusterOf(input) + " is being restored: " + cluster.status.message + UndoHint(input));
}

// Backs the present state up first, if that is wanted.
ReturnDecision BeginReturn(const ReturnInput& input) {
  auto backup = SkipsBackup(input) ? std::nullopt : BackUpFirst(input);
  return backup ? *std::move(backup) : HandOver(input);
}

// Why the cluster's last return cannot be taken back; "": it can.
std::string ObstacleToUndo(const ReturnInput& input, const api::Incarnation& incarnation) {
  if (incarnation.past.empty()) return ClusterOf(input) + " never returned to an earlier state";
  if (std::ranges::find(incarnation.gone, incarnation.past.back()) == incarnation.gone.end()) {
    return "";
  }
  return "the volumes that EtcdRestore " + incarnation.name +
         " had kept were deleted after its keepVolumesFor; return to a backup instead";
}

// Every step before the order. Each pass checks all of them again, the approval too.
ReturnDecision Propose(const ReturnInput& input, const api::Incarnation& incarnation) {
  const api::EtcdRestore& restore = input.restore;
  if (restore.spec.undo) {
    const std::string obstacle = ObstacleToUndo(input, incarnation);
    if (!obstacle.empty()) return GiveUp(input, "NothingToUndo", obstacle);
  } else if (!input.source.problem.empty()) {
    return BeInPhase(input, ReturnPhase::kPending, input.source.problem);
  } else if (auto trial = TryFirst(input)) {
    return *std::move(trial);
  }
  ReturnInput planned = input;
  api::ReturnStatus& status = planned.restore.status;
  status.plan = restore.spec.undo ? PlanOfUndo(input, incarnation) : PlanOf(input);
  if (!restore.spec.undo) TellMoment(input, status);
  const auto& source = restore.spec.source;
  if (source && !source->time && source->revision == 0 && status.content_hash.empty()) {
    status.content_hash = input.source.content_hash;
  }
  if (!status.plan_id_required.empty()) status.plan += " Note: " + status.plan_id_required + ".";
  status.plan_id = PlanIdOf(planned);
  if (!IsApproved(planned.restore)) return AwaitApproval(planned);
  if (!input.blocked_by.empty()) {
    const bool begun = status.phase == ReturnPhase::kSafetyBackup;
    return AwaitOther(planned, begun ? status.phase : ReturnPhase::kAwaitingApproval);
  }
  return BeginReturn(planned);
}

ReturnDecision Inspect(const ReturnInput& input) {
  const std::string name = "EtcdCluster " + input.restore.meta.name;
  if (!input.side) {
    if (!input.source.problem.empty()) {
      return BeInPhase(input, ReturnPhase::kPending, input.source.problem);
    }
    return BeInPhase(input, ReturnPhase::kRestoring, name + " begins with " + input.source.name,
                     ReturnAction::kMakeSideCluster);
  }
  if (Serves(*input.side)) {
    const api::Condition* const ignored =
        status::FindCondition(input.side->status.conditions, "SpecPartlyIgnored");
    return BeInPhase(input, ReturnPhase::kCompleted,
                     name + " shows the earlier state at " + input.side->status.endpoints.client +
                         " and takes no writes; it goes when this EtcdRestore is deleted" +
                         (ignored != nullptr ? ". But " + ignored->message : ""));
  }
  return BeInPhase(input, ReturnPhase::kRestoring,
                   name + " has to serve: " + input.side->status.message);
}

// Everything but the end of a restore that never begins.
ReturnDecision DecideNext(const ReturnInput& input) {
  const api::EtcdRestore& restore = input.restore;
  if (!input.invalid.empty()) return GiveUp(input, "InvalidSpec", input.invalid);
  if (!input.cluster) {
    return BeInPhase(input, restore.status.phase, ClusterOf(input) + " does not exist; create it");
  }
  if (restore.spec.mode == api::ReturnMode::kInspect) return Inspect(input);
  if (api::AwaitsAdoption(*input.cluster)) {
    return BeInPhase(input, restore.status.phase,
                     ClusterOf(input) + " was re-created and is adopting its objects");
  }
  ReturnInput checked = input;
  if (restore.status.phase != ReturnPhase::kRestoring) {
    checked.restore.status.plan_id_required = WhyPlanIdIsRequired(input);
  }
  if (restore.spec.mode == api::ReturnMode::kKeys) return DecideKeys(checked);
  const api::Incarnation incarnation = api::IncarnationOf(*input.cluster);
  if (api::IsDone(incarnation, restore.meta.uid)) return Follow(input, incarnation);
  const auto order = api::OrderOf(*input.cluster);
  if (order && order->restore == restore.meta.uid) {
    return BeInPhase(input, ReturnPhase::kRestoring,
                     ClusterOf(input) + " stops its members: " + input.cluster->status.message);
  }
  if (restore.status.phase == ReturnPhase::kRestoring) {
    return GiveUp(input, "Withdrawn",
                  "the annotation " + std::string(api::kAnnotationRestore) + " was taken off " +
                      ClusterOf(input) + " before its return began; it goes on as it was");
  }
  return Propose(checked, incarnation);
}

}  // namespace

ReturnDecision DecideReturn(const ReturnInput& input) {
  ReturnDecision next = DecideNext(input);
  const api::EtcdRestore& restore = input.restore;
  api::EtcdRestore after = restore;
  after.status = next.status;
  const bool waits = next.status.phase == ReturnPhase::kPending ||
                     (next.status.phase == ReturnPhase::kAwaitingApproval && !IsApproved(after));
  const api::Time begun = restore.meta.created.value_or(input.now);
  if (!waits || input.now - begun < restore.spec.approve_within) return next;
  // Until now, retention has kept its backup.
  return GiveUp(input, "NotApproved",
                "it was not approved, or could not begin, within " +
                    FormatDuration(restore.spec.approve_within) +
                    " (spec.approveWithin), and does not keep its backup any longer; make another "
                    "EtcdRestore. The last word was: " +
                    next.status.message);
}

bool IsBefore(const api::EtcdRestore& other, const api::EtcdRestore& restore,
              const api::EtcdCluster& cluster) {
  const auto has_begun = [](const api::EtcdRestore& one) {
    return one.status.phase == ReturnPhase::kSafetyBackup ||
           one.status.phase == ReturnPhase::kRestoring;
  };
  const bool same = other.spec.cluster_ref == restore.spec.cluster_ref &&
                    other.spec.mode == api::ReturnMode::kInPlace &&
                    other.meta.uid != restore.meta.uid;
  // One that was carried out may never serve. Then another one must be able to follow.
  const bool carried_out = api::IsDone(api::IncarnationOf(cluster), other.meta.uid);
  if (!same || carried_out || !has_begun(other)) return false;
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
  return std::max({backup.last_successful_revision, backup.archived_revision,
                   safety ? safety->status.revision : 0});
}

}  // namespace quorate::controllers
