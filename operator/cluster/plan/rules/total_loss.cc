// No member has data left: every voter's volume is gone. Nothing brings that data back, so the
// cluster can only return to a backup. The status lists the backups, and a person names one of them
// in an annotation. With spec.repair.totalLoss Auto the operator takes the newest that was proven,
// and goes on to the end of the archive if there is one.
//
// This rule makes an approved EtcdRestore, so that the return is on record and can be seen like any
// other (RestoreInPlace). Without a person that happens once: as long as the EtcdRestore exists, or
// the cluster lives on what it brought back.
//
// The annotation also works when the quorum is lost for good and a member is left: the archive may
// have writes that this member lacks (QuorumLost says so).
//
// If the store that has the newest changes does not answer, the operator waits: it may come back. A
// person may do without these changes, and take the copy in the second store.
//
// Silent members, unreadable data and volumes on nodes whose Node object is gone are no total loss
// for which the operator acts by itself: another image or a machine that is switched on may bring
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

// The backup that the user has named; nullptr: none. "latest" is the one that loses the least.
const RestoreCandidate* NamedBackup(const View& view) {
  const api::Labels& annotations = view.desired().cluster.meta.annotations;
  const auto found = annotations.find(std::string(api::kAnnotationRecover));
  const auto& backups = view.observed().comeback.backups;
  if (found == annotations.end() || backups.empty()) return nullptr;
  const auto by_name = std::ranges::find(backups, found->second, &RestoreCandidate::name);
  if (by_name != backups.end()) return &*by_name;
  return found->second == "latest" ? &backups.front() : nullptr;
}

// Whether the volume of every voter is gone, and no other volume has data of the cluster as it was.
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
  constexpr auto kElections = std::chrono::seconds(30);  // as Recover
  const api::PlanStatus& plan = view.desired().cluster.status.plan;
  return plan.operation == api::Operation::kBlocked && plan.since &&
         view.now() - *plan.since >= kElections;
}

// Whether the EtcdRestore has ended, well or not.
bool IsOver(const RestoreCandidateFacts& comeback) {
  return comeback.phase == api::RestorePhase::kCompleted ||
         comeback.phase == api::RestorePhase::kFailed;
}

// Whether the operator may choose a backup by itself, which it does once.
bool AgreesToRestore(const View& view) {
  if (view.spec().repair.total_loss != api::Automation::kAuto) return false;
  const RestoreCandidateFacts& comeback = view.observed().comeback;
  if (IsOver(comeback) || view.desired().incarnation.name == comeback.restore) return false;
  return std::ranges::all_of(view.members(), [&](const MemberView& member) {
    if (!view.IsVoter(member)) return true;
    return FindEvidence(view, member).cause == Cause::kDataGone && member.unhealthy_since &&
           view.now() - *member.unhealthy_since >= view.spec().repair.grace_period;
  });
}

// nullptr: nobody has chosen one.
const RestoreCandidate* Chosen(const View& view) {
  const auto& backups = view.observed().comeback.backups;
  if (const RestoreCandidate* named = NamedBackup(view)) return named;
  if (!AgreesToRestore(view)) return nullptr;
  const auto proven = std::ranges::find_if(
      backups, [](const RestoreCandidate& backup) { return backup.proven && !backup.given_up; });
  return proven == backups.end() || !proven->doubt.empty() ? nullptr : &*proven;
}

bool PrefersBackupToSurvivor(const View& view) {
  return NamedBackup(view) != nullptr && !view.HasQuorum() &&
         view.desired().former.returning.empty() && AssessQuorum(view).AllowsRecovery();
}

// The revision goes first, because the status has the archive's end only to the second.
StartRestore MakeStartRestore(const RestoreCandidateFacts& comeback, const RestoreCandidate& backup,
                              bool total) {
  StartRestore step{.restore = comeback.restore, .backup = backup.name, .total_loss = total};
  step.until_revision = backup.leads_on_to_revision;
  if (step.until_revision == 0) step.until = backup.leads_on_to;
  return step;
}

// What a person can do.
std::string WaysOutOf(const View& view) {
  const auto& backups = view.observed().comeback.backups;
  if (backups.empty()) {
    return "a backup, and there is none; if volumes were kept, look at them: kubectl -n " +
           view.desired().ns() + " get pvc -l " + std::string(api::kLabelCluster) + "=" +
           view.desired().name();
  }
  std::string list;
  for (const RestoreCandidate& backup : backups)
    list += (list.empty() ? "" : "; ") + DescribeBackup(backup);
  const std::string machines = AssessQuorum(view).machines;
  return "a person to choose a backup (" + list + "). " +
         (machines.empty()
              ? ""
              : "First make sure that the machines of " + machines + " are switched off. ") +
         "To return to the first: " + RestoreCommand(view, backups.front());
}

}  // namespace

Verdict TotalLoss(const View& view) {
  if (!view.formed() || view.list_known() || Sealing(view) || IsRecoveringFromSurvivor(view))
    return std::nullopt;
  const RestoreCandidateFacts& comeback = view.observed().comeback;
  if (comeback.restore.empty()) return std::nullopt;
  const bool total = IsTotal(view);
  if (!total && !PrefersBackupToSurvivor(view)) return std::nullopt;
  const std::string why = total ? "the volumes of all members are gone, and their data with them"
                                : "the quorum is lost for good, and a backup was chosen instead of "
                                  "the surviving member";
  const RestoreCandidate* backup = Chosen(view);
  if (backup != nullptr && !comeback.phase) {
    if (!IsLastingLoss(view)) {
      Plan wait = kTotalLoss.WaitBriefly(view, "", why, "this to last for half a minute");
      return wait;
    }
    constexpr PlanMaker kReturn{kLossRule, api::Operation::kRestore};
    return WaitIfRefused(
        view, kReturn.Act(MakeStartRestore(comeback, *backup, total), "",
                          why + "; the cluster returns to EtcdBackup " + DescribeBackup(*backup),
                          {"BeginAnew", "CreateSlot for the first member"}));
  }
  if (comeback.phase && !IsOver(comeback)) {
    const std::string how = comeback.message.empty() ? "" : ": " + comeback.message;
    return kTotalLoss.WaitBriefly(view, "", why,
                                  "EtcdRestore " + comeback.restore + " to be carried out" + how);
  }
  Plan wait = kTotalLoss.Wait("", why, WaysOutOf(view));
  if (!comeback.backups.empty()) wait.wait_reason = api::WaitReason::kRestoreApproval;
  if (backup != nullptr) {
    wait.waiting_for = "EtcdRestore " + comeback.restore + " to be deleted, because it is over (" +
                       comeback.message + "); then the cluster returns to this backup";
  }
  wait.hopeless = true;
  return wait;
}

}  // namespace quorate::op::plan
