// TotalLoss: the volume of every voter is gone, so the cluster can only be restored from a backup.
// The status lists the backups, and the user names one of them in an annotation. With
// spec.repair.totalLoss Auto, the operator takes the newest verified backup, and replays the
// archive to its end if there is one.
//
// This rule creates an approved EtcdRestore, so that the restore is recorded and visible like any
// other (RestoreInPlace). The operator does that automatically only once: not again while the
// EtcdRestore exists, or while the cluster runs on the data that it restored.
//
// The annotation also works when quorum is permanently lost and a member survives, because the
// archive may have writes that this member lacks (QuorumLost reports that).
//
// If the backup store with the newest changes is unreachable, the operator waits, because it may
// recover. The user may give up these changes and choose the copy in the second store.
//
// The operator does not restore automatically for members that are not responding, unreadable data,
// or volumes on nodes whose Node object is gone: another image, or powering on a machine, may bring
// the data back.
#include <algorithm>
#include <chrono>

#include "operator/api/names.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kLossRule = "total loss";
constexpr PlanMaker kTotalLoss{kLossRule, api::Operation::kBlocked};

// Returns the backup that the user has named, or nullptr. "latest" is the one that loses the least
// data.
const RestoreCandidate* NamedBackup(const View& view) {
  const api::Labels& annotations = view.desired().cluster.meta.annotations;
  const auto found = annotations.find(std::string(api::kAnnotationRecover));
  const auto& backups = view.observed().restore_candidates.backups;
  if (found == annotations.end() || backups.empty()) return nullptr;
  const auto by_name = std::ranges::find(backups, found->second, &RestoreCandidate::name);
  if (by_name != backups.end()) return &*by_name;
  return found->second == "latest" ? &backups.front() : nullptr;
}

// Whether the volume of every voter is gone, and no other volume holds the cluster's current data.
bool IsTotal(const View& view) {
  int voters = 0;
  for (const MemberView& member : view.members()) {
    if (!view.IsVoter(member)) continue;
    const Cause cause = FindEvidence(view, member).cause;
    if (cause != Cause::kDataGone && cause != Cause::kNodeGone) return false;
    if (!HasLostItsData(view, member)) return false;
    ++voters;
  }
  return voters > 0 && std::ranges::none_of(view.observed().stray_volumes, [](const auto& volume) {
           return !volume.retained && !volume.never_bound && !volume.lost && !volume.terminating;
         });
}

bool IsLastingLoss(const View& view) {
  constexpr auto kElections = std::chrono::seconds(30);  // as in Recover
  const api::PlanStatus& plan = view.desired().cluster.status.plan;
  return plan.operation == api::Operation::kBlocked && plan.since &&
         view.now() - *plan.since >= kElections;
}

// Whether the EtcdRestore has completed or failed.
bool HasRestoreFinished(const RestoreCandidateFacts& candidates) {
  return candidates.phase == api::RestorePhase::kCompleted ||
         candidates.phase == api::RestorePhase::kFailed;
}

// Whether the operator may choose a backup automatically, which it does only once.
bool MayRestoreAutomatically(const View& view) {
  if (view.spec().repair.total_loss != api::Automation::kAuto) return false;
  const RestoreCandidateFacts& candidates = view.observed().restore_candidates;
  if (HasRestoreFinished(candidates) ||
      view.desired().history.last_restore.name == candidates.restore)
    return false;
  return std::ranges::all_of(view.members(), [&](const MemberView& member) {
    if (!view.IsVoter(member)) return true;
    return FindEvidence(view, member).cause == Cause::kDataGone && member.unhealthy_since &&
           view.now() - *member.unhealthy_since >= view.spec().repair.grace_period;
  });
}

// Returns nullptr if neither the user nor the operator has chosen a backup.
const RestoreCandidate* Chosen(const View& view) {
  const auto& backups = view.observed().restore_candidates.backups;
  if (const RestoreCandidate* named = NamedBackup(view)) return named;
  if (!MayRestoreAutomatically(view)) return nullptr;
  const auto verified = std::ranges::find_if(
      backups, [](const RestoreCandidate& backup) { return backup.verified && !backup.given_up; });
  return verified == backups.end() || !verified->caveat.empty() ? nullptr : &*verified;
}

bool PrefersBackupToSurvivor(const View& view) {
  return NamedBackup(view) != nullptr && !view.HasQuorum() &&
         view.desired().history.former.returning.empty() && AssessQuorum(view).AllowsRecovery();
}

// The revision is preferred, because the status has the end of the archive only to the second.
StartRestore MakeStartRestore(const RestoreCandidateFacts& candidates,
                              const RestoreCandidate& backup, bool total) {
  StartRestore step{.restore = candidates.restore, .backup = backup.name, .total_loss = total};
  step.until_revision = backup.archived_until_revision;
  if (step.until_revision == 0) step.until = backup.archived_until;
  return step;
}

// Describes the user's options.
std::string DescribeRestoreOptions(const View& view) {
  const auto& backups = view.observed().restore_candidates.backups;
  if (backups.empty()) {
    return "a backup, but none exists; if volumes were retained, inspect them: kubectl -n " +
           view.desired().ns() + " get pvc -l " + std::string(api::kLabelCluster) + "=" +
           view.desired().name();
  }
  std::string list;
  for (const RestoreCandidate& backup : backups)
    list += (list.empty() ? "" : "; ") + DescribeBackup(backup);
  const std::string machines = AssessQuorum(view).machines;
  return "you to choose a backup (" + list + "). " +
         (machines.empty()
              ? ""
              : "First make sure that the machines of " + machines + " are powered off. ") +
         "To restore the first one: " + RestoreCommand(view, backups.front());
}

}  // namespace

Verdict TotalLoss(const View& view) {
  if (!view.formed() || view.list_known() || Sealing(view) || IsRecoveringFromSurvivor(view))
    return std::nullopt;
  const RestoreCandidateFacts& candidates = view.observed().restore_candidates;
  if (candidates.restore.empty()) return std::nullopt;
  const bool total = IsTotal(view);
  if (!total && !PrefersBackupToSurvivor(view)) return std::nullopt;
  const std::string why =
      total ? "the volumes of all members are lost, including their data"
            : "quorum is permanently lost, and a backup was chosen instead of the surviving member";
  const RestoreCandidate* backup = Chosen(view);
  if (backup != nullptr && !candidates.phase) {
    if (!IsLastingLoss(view)) {
      Plan wait = kTotalLoss.WaitBriefly(view, "", why, "30 seconds to confirm the loss");
      return wait;
    }
    constexpr PlanMaker kRestoreAfterLoss{kLossRule, api::Operation::kRestore};
    return WaitIfRefused(
        view, kRestoreAfterLoss.Act(
                  MakeStartRestore(candidates, *backup, total), "",
                  why + "; the cluster is restored from EtcdBackup " + DescribeBackup(*backup),
                  {"BeginAnew", "CreateSlot for the first member"}));
  }
  if (candidates.phase && !HasRestoreFinished(candidates)) {
    const std::string how = candidates.message.empty() ? "" : ": " + candidates.message;
    return kTotalLoss.WaitBriefly(view, "", why,
                                  "EtcdRestore " + candidates.restore + " to complete" + how);
  }
  Plan wait = kTotalLoss.Wait<WaitingForUser>(
      "", why + "; see docs/troubleshoot/total-data-loss.md", DescribeRestoreOptions(view));
  if (!candidates.backups.empty()) wait.wait_reason = api::WaitReason::kRestoreApproval;
  if (backup != nullptr) {
    wait.waiting_for = "EtcdRestore " + candidates.restore +
                       " to be deleted, because it has already finished (" + candidates.message +
                       "); the cluster is then restored from this backup";
  }
  return wait;
}

}  // namespace quorate::op::plan
