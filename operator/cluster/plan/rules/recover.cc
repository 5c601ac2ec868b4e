// Rule 5: the quorum is lost for good, and the cluster goes on from the member that has most of the
// log. A person has to agree, because writes that only the lost members had are gone: by an
// annotation with the cluster's UID, or beforehand by spec.repair.quorumLoss.
//
// The order keeps two halves of a cluster from running at once. First every other member is
// recorded as left behind. Then their pods end. Only then the survivor starts as the only member;
// Bootstrap makes its pod once more without that right, and ScaleUp adds fresh members. No data is
// deleted: the volumes of the others are kept. If a quorum comes back before the survivor starts
// alone, those on record leave like any other member.
#include <algorithm>

#include "operator/api/names.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kRule = "5 recover from a lost quorum";
constexpr PlanMaker kRecover{kRule, api::Operation::kRecover};

std::string Consent(const View& view) {
  const api::Labels& annotations = view.desired().cluster.meta.annotations;
  const auto found = annotations.find(std::string(api::kAnnotationRecover));
  return found == annotations.end() ? "" : found->second;
}

// Without a person, nothing counts as lost that has not been missing for spec.repair.gracePeriod,
// or that somebody could bring back with another image or by switching a machine on.
bool IsAgreed(const View& view, const MemberView& survivor) {
  if (Consent(view) == view.desired().uid()) return true;
  if (view.spec().repair.quorum_loss != api::Automation::kAuto) return false;
  // A restore would lose less, so the user has to choose.
  if (RevisionOnlyInBackups(view, survivor) != 0) return false;
  // The members of an old cluster may serve without ours, and no member of ours can tell.
  const auto& bootstrap = view.spec().bootstrap;
  const bool moved_in = bootstrap && bootstrap->migrate_from;
  if (moved_in && !view.observed().outside.remembered) return false;
  for (const MemberView& member : view.members()) {
    if (!view.IsVoter(member) || member.server() != nullptr || IsLeftBehind(member)) continue;
    const Cause cause = FindEvidence(view, member).cause;
    if (cause == Cause::kNodeGone || cause == Cause::kDataUnusable) return false;
    if (!member.unhealthy_since) continue;
    if (view.now() - *member.unhealthy_since < view.spec().repair.grace_period) return false;
  }
  return true;
}

// An election, or an operator that has just started, looks like a lost quorum for some seconds.
bool IsLostForAWhile(const View& view) {
  constexpr auto kElections = std::chrono::seconds(30);
  if (std::ranges::any_of(view.members(), IsLeftBehind)) return true;
  const api::PlanStatus& plan = view.desired().cluster.status.plan;
  return plan.operation == api::Operation::kBlocked && plan.since &&
         view.now() - *plan.since >= kElections;
}

Verdict LeaveBehind(const View& view, const MemberView& survivor) {
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.leaving || &member == &survivor) continue;
    std::string why = FailureEvidence(view, member);
    if (why.empty()) why = survivor.name + " has at least as much of the log";
    return kRecover.Act(MarkLeaving{member.name, api::SlotReason::kRecovery, why, {}}, member.name,
                        "the quorum is lost for good, and the cluster goes on from " +
                            survivor.name + " without " + member.name + ": " + why,
                        {"CreatePod " + survivor.name + " as the only member"});
  }
  return std::nullopt;
}

Verdict EndOthers(const View& view, const MemberView& survivor) {
  const std::string why = survivor.name + " must not start alone while other members run";
  Verdict wait;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod == nullptr || &member == &survivor) continue;
    if (!pod->terminating) {
      return kRecover.Act(DeletePod{pod->name, pod->uid}, member.name, why,
                          {"CreatePod " + survivor.name + " as the only member"});
    }
    if (!wait) wait = kRecover.Wait(member.name, why, PodDeletionWait(*pod));
  }
  return wait;
}

// Whether the member's server said that its data can never be used again.
bool IsDamaged(const MemberView& member) {
  const auto& report = member.slot->object.status.server_report;
  return report && MeansDataIsUnusable(report->exit_code);
}

// Puts the others on record before the survivor starts, so that no member is started on their
// volumes while it serves, and so that a person can go back to them (undo_recovery.cc).
Verdict RecordOthers(const View& view, const MemberView& survivor) {
  model::FormerMembers others;
  others.voters = AssessQuorum(view).voters;
  for (const MemberView& member : view.members()) {
    if (&member == &survivor || !IsLeftBehind(member)) continue;
    const VolumeFacts* volume = member.volume();
    others.volumes.push_back({volume == nullptr ? "" : volume->uid, member.name,
                              volume != nullptr && member.joined && !IsDamaged(member)});
  }
  others.since = view.desired().former.since;
  if (others == view.desired().former) return std::nullopt;
  others.since = view.now();
  return kRecover.Act(RecordFormerMembers{others}, survivor.name,
                      survivor.name + " goes on alone; the volumes of the others are kept",
                      {"CreatePod " + survivor.name + " as the only member"});
}

Verdict StartAlone(const View& view, const MemberView& survivor) {
  const std::string& name = survivor.name;
  const std::string why = name + " goes on as the only member, with all the data it has";
  const PodFacts* pod = survivor.pod();
  if (survivor.doomed && pod != nullptr) {
    Plan wait =
        kRecover.Wait(name, why, "a person to save its data, because " + PendingDataLoss(survivor));
    wait.hopeless = true;
    return wait;
  }
  CreatePod alone = PodOf(view, survivor);
  alone.start = Start::kRecover;
  alone.role = "learner";  // no client may use it before its pod is made once more
  if (pod == nullptr) {
    if (Verdict record = RecordOthers(view, survivor)) return record;
    return WaitIfRefused(view, kRecover.Act(alone, name, why, {"CreateSlot for fresh members"}));
  }
  if (pod->terminating) return kRecover.Wait(name, why, PodDeletionWait(*pod));
  const bool ended = pod->phase == PodPhase::kFailed || pod->phase == PodPhase::kSucceeded;
  if (!pod->recovers || ended) {
    return WaitIfRefused(view, kRecover.Act(DeletePod{pod->name, pod->uid, alone}, name, why,
                                            {"CreatePod " + name + " as the only member"}));
  }
  Plan wait = kRecover.WaitBriefly(view, name, why, "it to serve: " + Symptom(survivor));
  wait.hopeless = !FailureEvidence(view, survivor).empty();
  if (HasLostItsData(view, survivor)) {
    wait.waiting_for +=
        "; its data is lost too, so look at the volumes that are kept: kubectl -n " +
        view.desired().ns() + " get pvc -l " + std::string(api::kLabelCluster) + "=" +
        view.desired().name();
  }
  return wait;
}

}  // namespace

Verdict Recover(const View& view) {
  if (!view.formed() || Sealing(view) != nullptr) return std::nullopt;
  if (view.HasQuorum()) {
    if (Consent(view).empty()) return std::nullopt;
    constexpr PlanMaker kIdle{kRule, api::Operation::kNone};
    return kIdle.Act(EndRecovery{}, "",
                     "the cluster has a quorum: the consent to a recovery is taken back");
  }
  // The members of an earlier time are coming back. If they do not, the cluster can return to the
  // ones that it had before.
  if (!view.desired().former.returning.empty()) return std::nullopt;
  if (IsRecoveringFromSurvivor(view)) {
    const MemberView& survivor = *OnlyMember(view);
    Verdict ended = EndOthers(view, survivor);
    return ended ? std::move(ended) : StartAlone(view, survivor);
  }
  const QuorumAssessment outlook = AssessQuorum(view);
  if (!outlook.AllowsRecovery()) return std::nullopt;
  if (!IsAgreed(view, *outlook.survivor) || !IsLostForAWhile(view)) return std::nullopt;
  return LeaveBehind(view, *outlook.survivor);
}

}  // namespace quorate::op::plan
