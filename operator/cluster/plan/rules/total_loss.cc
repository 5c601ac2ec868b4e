// TotalLoss: starts the restore or the undo that the user has chosen after a loss
// (operator/cluster/plan/choices.h). It creates an approved EtcdRestore, so that the restore is
// recorded and visible like any other (RestoreInPlace).
//
// With spec.repair.totalLoss Auto, the operator takes the first choice itself, after a test
// restore. It does so only once: not again while that EtcdRestore exists, or while the cluster runs
// on its data. And it waits while newer data may come back: from a store that cannot be read, from
// data that another image may read, or from a machine whose Node object is gone.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/truncated_name.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/candidate.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/cluster/plan/rules/compare_copies.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kLossRule = "total loss";
constexpr PlanMaker kTotalLoss{kLossRule, api::Operation::kBlocked};
constexpr PlanMaker kRestoreAfterLoss{kLossRule, api::Operation::kRestore};

std::string AutomaticRestoreName(const View& view) {
  return api::TruncatedRestoreName(view.desired().name() + "-total-loss");
}

const api::EtcdRestore* FindRestore(const View& view, const std::string& name) {
  const auto& restores = view.observed().loss.restores;
  const auto found = std::ranges::find_if(
      restores, [&](const auto& restore) { return restore.meta.name == name; });
  return found == restores.end() ? nullptr : &*found;
}

const api::EtcdRestore* FindRunningRestore(const View& view) {
  std::vector<std::string> names = ApprovedRestoreNames(view);
  names.push_back(AutomaticRestoreName(view));
  for (const std::string& name : names) {
    const api::EtcdRestore* const restore = FindRestore(view, name);
    if (restore == nullptr || restore->status.phase == api::RestorePhase::kCompleted) continue;
    if (restore->status.phase != api::RestorePhase::kFailed) return restore;
  }
  return nullptr;
}

bool MayRestoreAutomatically(const View& view, const api::Choice& first) {
  if (view.spec().repair.total_loss != api::Automation::kAuto || view.voters() == 0) return false;
  if (MemoryOf(view.desired()).backup.last_verified_name.empty()) return false;
  if (view.desired().history.last_restore.name == AutomaticRestoreName(view)) return false;
  if (NeedsApproval(view, first)) return false;
  return std::ranges::all_of(view.members(), [&](const MemberView& member) {
    if (!view.IsVoter(member)) return true;
    if (HasEmptiedVolume(view, member)) return false;  // its disk may only be unmounted
    return FindEvidence(view, member).cause == Cause::kDataGone && member.unhealthy_since &&
           view.now() - *member.unhealthy_since >= view.spec().repair.grace_period;
  });
}

std::optional<StartRestore> ChosenRestore(const View& view, Loss loss) {
  const std::vector<api::Choice> choices = LossChoices(view);
  if (auto approved = ApprovedRestore(view, choices)) {
    approved->skips_test = loss == Loss::kAllVolumes;
    return approved;
  }
  const bool is_automatic = loss == Loss::kAllVolumes && !choices.empty() &&
                            !FindRunningRestore(view) &&
                            MayRestoreAutomatically(view, choices.front());
  if (!is_automatic) return std::nullopt;
  return MakeStartRestore(AutomaticRestoreName(view), choices.front());
}

// A later restore that failed its test restore has left no trace in the history.
std::string DescribeLastFailure(const View& view) {
  const model::LastRestore& last = view.desired().history.last_restore;
  std::string text = "EtcdRestore " + last.name + " has failed: " + last.failure;
  std::optional<Time> newest = model::BranchTimeOf(view.desired().history);
  for (const api::EtcdRestore& restore : view.observed().loss.restores) {
    if (restore.status.phase != api::RestorePhase::kFailed || restore.meta.uid == last.restore ||
        restore.spec.mode != api::RestoreMode::kInPlace || restore.meta.created <= newest)
      continue;
    newest = restore.meta.created;
    text = "EtcdRestore " + restore.meta.name + " has failed: " + restore.status.message;
  }
  return text;
}

std::string DescribeCause(const View& view, Loss loss) {
  if (loss == Loss::kQuorum) return "quorum is permanently lost, and a restore was chosen";
  if (loss != Loss::kAllVolumes) return "a restore was chosen";
  const auto is_emptied = [&](const MemberView& member) { return HasEmptiedVolume(view, member); };
  if (std::ranges::any_of(view.members(), is_emptied))
    return "the volumes of all members are empty or lost; if a disk is only unmounted, mount it";
  if (view.voters() > 0) return "the volumes of all members are lost, including their data";
  return "no PVC with the data of etcd cluster " + ToHex(view.cluster_id().value) + " is in use";
}

}  // namespace

Verdict CarryOutRestore(const View& view, const PlanMaker& plans, const StartRestore& step,
                        const std::string& why) {
  const api::EtcdRestore* const restore = FindRestore(view, step.restore);
  if (restore == nullptr) return WaitIfRefused(view, plans.Act(step, "", why, {"BeginAnew"}));
  const api::RestorePhase phase = restore->status.phase;
  if (phase == api::RestorePhase::kCompleted || phase == api::RestorePhase::kFailed)
    return std::nullopt;
  return plans.WaitBriefly(
      view, "", why,
      "EtcdRestore " + step.restore + " to complete (" + std::string(api::Word(phase)) + ")");
}

Verdict ContinueWith(const View& view, const PlanMaker& plans, const api::Choice& newest) {
  StartRestore step =
      MakeStartRestore(api::TruncatedRestoreName(view.desired().name() + "-newest-" +
                                                 api::ShortHash(view.desired().uid())),
                       newest);
  step.skips_test = view.members().empty();
  return CarryOutRestore(view, plans, step,
                         "EtcdBackupStore " + newest.store + " has the newest copy of the data");
}

Verdict TotalLoss(const View& view) {
  const std::optional<Loss> loss = LossOf(view);
  if (!loss || view.desired().history.order) return std::nullopt;
  const std::string why = DescribeCause(view, *loss);
  const PlanMaker& plans = view.formed() ? kTotalLoss : kRestoreAfterLoss;
  if (const auto step = ChosenRestore(view, *loss); step && !FindRestore(view, step->restore)) {
    if (!IsLastingLoss(view))
      return plans.WaitBriefly(view, "", why, "30 seconds to confirm the loss");
    return WaitIfRefused(view, kRestoreAfterLoss.Act(*step, "", why, {"BeginAnew"}));
  }
  if (const api::EtcdRestore* const running = FindRunningRestore(view)) {
    return plans.WaitBriefly(view, "", why,
                             "EtcdRestore " + running->meta.name + " to complete (" +
                                 std::string(api::Word(running->status.phase)) + ")");
  }
  // A backup tool has brought the EtcdCluster back without its volumes.
  if (loss == Loss::kAllVolumes && Continues(view) && IsResuming(view) && view.members().empty() &&
      model::HoldsClients(view.desired().history)) {
    const std::vector<api::Choice> choices = LossChoices(view);
    if (!choices.empty() && choices.front().risks.empty()) {
      if (Verdict restore = ContinueWith(view, kRestoreAfterLoss, choices.front())) return restore;
    }
  }
  // QuorumLost and Adopt offer the choices of the other losses.
  if (loss != Loss::kAllVolumes && loss != Loss::kFailedRestore) return std::nullopt;
  const std::string cause = loss == Loss::kFailedRestore ? DescribeLastFailure(view) : why;
  return OfferChoices(view, plans.Wait<WaitingForUser>(
                                "", cause + "; see docs/troubleshoot/total-data-loss.md", ""));
}

}  // namespace quorate::op::plan
