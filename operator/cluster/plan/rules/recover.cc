// Recover: quorum is permanently lost, and the cluster is recovered from the member with the most
// recent log (the survivor). Writes that only the lost members had are gone, so the user must
// approve: by choosing this plan (operator/cluster/plan/choices.h), or in advance with
// spec.repair.quorumLoss.
//
// The order of steps prevents a split brain. First all other members are recorded as left behind.
// Then their pods are stopped. Only then does the survivor start as the only member. Bootstrap
// recreates its pod so that it cannot do that again, and ScaleUp adds new members. No data is
// deleted: the other members' volumes are retained. If quorum returns before the survivor starts
// alone, the members that were marked are removed like any other member.
#include <algorithm>

#include "operator/api/names.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/candidate.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kRule = "recover from a lost quorum";
constexpr PlanMaker kRecover{kRule, api::Operation::kRecover};

// Automatic recovery requires that every lost member has been down for spec.repair.gracePeriod, and
// that none could be brought back with another image or by powering on a machine.
bool MayRecoverAutomatically(const View& view, const api::Choice& recovery) {
  if (view.spec().repair.quorum_loss != api::Automation::kAuto) return false;
  // A restore would lose less, so the user has to choose.
  if (recovery.discarded_revisions != 0 || NeedsApproval(view, recovery)) return false;
  // The members of a source cluster may be serving without ours, and none of ours can tell.
  const auto& bootstrap = view.spec().bootstrap;
  const bool migrated = bootstrap && bootstrap->migrate_from;
  if (migrated && !view.observed().outside.remembered) return false;
  for (const MemberView& member : view.members()) {
    if (!view.IsVoter(member) || member.server() != nullptr || IsLeftBehind(member)) continue;
    const Cause cause = FindEvidence(view, member).cause;
    if (cause == Cause::kNodeGone || cause == Cause::kDataUnusable) return false;
    if (!member.unhealthy_since) continue;
    if (view.now() - *member.unhealthy_since < view.spec().repair.grace_period) return false;
  }
  return true;
}

Verdict LeaveBehind(const View& view, const MemberView& survivor) {
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.leaving || &member == &survivor) continue;
    std::string why = FailureEvidence(view, member);
    if (why.empty()) why = survivor.name + "'s log is at least as recent";
    return kRecover.Act(MarkLeaving{member.name, api::SlotReason::kRecovery, why, {}}, member.name,
                        "quorum is permanently lost, so the cluster is recovered from " +
                            survivor.name + " without " + member.name + ": " + why,
                        {"CreatePod " + survivor.name + " as the only member"});
  }
  if (!IsSourceGone(view)) return std::nullopt;
  // A member that is left behind is the record of a recovery, so one stands for the source's.
  const std::string& name = view.observed().fresh_name;
  return kRecover.Act(CreateSlot{name, api::JoinMode::kLearner, api::SlotReason::kRecovery, ""},
                      name, "the cluster is recovered without the members of the source cluster");
}

Verdict StopOtherMembers(const View& view, const MemberView& survivor) {
  const std::string why = survivor.name + " must not start alone while other members are running";
  Verdict wait;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod == nullptr || &member == &survivor) continue;
    if (!pod->terminating) {
      return kRecover.Act(DeletePod{pod->name, pod->uid}, member.name, why,
                          {"CreatePod " + survivor.name + " as the only member"});
    }
    if (!wait) wait = kRecover.Wait(member.name, why, PodDeletionWait(view, *pod));
  }
  return wait;
}

// Whether the member's server reported that its data is permanently unusable.
bool IsDamaged(const MemberView& member) {
  const auto& report = member.slot->object.status.server_report;
  return report && MeansDataIsUnusable(report->exit_code);
}

// Records the other members before the survivor starts, so that no member is started on their
// volumes while it serves, and so that the recovery can be undone (undo_recovery.cc).
Verdict RecordOthers(const View& view, const MemberView& survivor) {
  model::FormerMembers others;
  others.voters = AssessQuorum(view).voters;
  // The voters of a migration's source have no slots.
  if (view.spec().bootstrap && view.spec().bootstrap->migrate_from)
    others.voters = std::max<int>(others.voters, MemoryOf(view.desired()).voters);
  for (const MemberView& member : view.members()) {
    if (&member == &survivor || !IsLeftBehind(member)) continue;
    const VolumeFacts* volume = member.volume();
    others.volumes.push_back({volume == nullptr ? "" : volume->uid, member.name,
                              volume != nullptr && member.joined && !IsDamaged(member)});
  }
  others.since = view.desired().history.old_members.since;
  if (others == view.desired().history.old_members) return std::nullopt;
  others.since = view.now();
  return kRecover.Act(
      RecordFormerMembers{others}, survivor.name,
      survivor.name + " continues alone; the volumes of the other members are retained",
      {"CreatePod " + survivor.name + " as the only member"});
}

Verdict StartAlone(const View& view, const MemberView& survivor) {
  const std::string& name = survivor.name;
  const std::string why = name + " restarts as the only member, with all of its data";
  const PodFacts* pod = survivor.pod();
  if (survivor.doomed && pod != nullptr) {
    return kRecover.Wait<WaitingForUser>(
        name, why, "its data to be saved manually, because " + PendingDataLoss(survivor));
  }
  CreatePod alone = PodOf(view, survivor);
  alone.start = Start::kRecover;
  alone.role = "learner";  // clients must not use it until its pod is recreated
  if (pod == nullptr) {
    if (Verdict record = RecordOthers(view, survivor)) return record;
    return WaitIfRefused(view, kRecover.Act(alone, name, why, {"CreateSlot for new members"}));
  }
  if (pod->terminating) return kRecover.Wait(name, why, PodDeletionWait(view, *pod));
  const bool ended = pod->phase == PodPhase::kFailed || pod->phase == PodPhase::kSucceeded;
  if (!pod->recovers || ended) {
    return WaitIfRefused(view, kRecover.Act(DeletePod{pod->name, pod->uid, alone}, name, why,
                                            {"CreatePod " + name + " as the only member"}));
  }
  Plan wait = kRecover.WaitBriefly(view, name, why, HealthWait(view, survivor));
  if (!FailureEvidence(view, survivor).empty()) wait.outcome = WaitingForUser();
  if (HasLostItsData(view, survivor)) {
    wait.waiting_for += "; its data is lost too, so inspect the retained volumes: kubectl -n " +
                        view.desired().ns() + " get pvc -l " + std::string(api::kLabelCluster) +
                        "=" + view.desired().name();
  }
  return wait;
}

}  // namespace

Verdict Recover(const View& view) {
  if (!view.formed() || Sealing(view) != nullptr) return std::nullopt;
  if (view.HasQuorum()) {
    const auto annotation = OutdatedApproval(view);
    if (!annotation) return std::nullopt;
    constexpr PlanMaker kIdle{kRule, api::Operation::kNone};
    return kIdle.Act(EndRecovery{*annotation}, "",
                     "the cluster has quorum, so the recovery approval is removed");
  }
  // An undo is restarting the former members. If they do not start, the user can revert to the
  // members that ran before them.
  if (!view.desired().history.old_members.returning.empty()) return std::nullopt;
  if (IsRecoveringFromSurvivor(view)) {
    const MemberView& survivor = *OnlyMember(view);
    Verdict ended = StopOtherMembers(view, survivor);
    return ended ? std::move(ended) : StartAlone(view, survivor);
  }
  const std::vector<api::Choice> choices = LossChoices(view);
  const auto recovery =
      std::ranges::find(choices, api::ChoiceAction::kRecover, &api::Choice::action);
  if (recovery == choices.end() ||
      (!IsApproved(view, recovery->id) && ApprovedRestore(view, choices)))
    return std::nullopt;
  constexpr PlanMaker kApproved{kRule, api::Operation::kBlocked};
  const std::string why =
      "quorum is permanently lost, and the recovery from " + recovery->member + " is approved";
  if (const auto annotation = UnboundApproval(view, recovery->action)) {
    return kApproved.Act(BindApproval{*annotation, recovery->id}, "", why);
  }
  if (!IsApproved(view, recovery->id) && !MayRecoverAutomatically(view, *recovery))
    return std::nullopt;
  if (!IsLastingLoss(view))
    return kApproved.WaitBriefly(view, "", why, "30 seconds to confirm the loss");
  return LeaveBehind(view, *AssessQuorum(view).survivor);
}

}  // namespace quorate::op::plan
