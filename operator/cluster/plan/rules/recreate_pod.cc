// RecreatePod: give a member without a pod a new pod, on its own volume and with its own identity.
// That is all that is needed after an eviction, a drain, or the deletion of one or all pods.
// Membership does not change. The rule does not ask for a quorum, because this is how a quorum
// comes back. The pod has the spec that the member had (member_spec.h), so it applies no pending
// update.
//
// A pod that cannot pull its image is deleted if the next one would pull differently.
#include <chrono>

#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/cluster/plan/planned_downtime.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kRecreate{"recreate a missing pod", api::Operation::kRecreate};

Verdict ForMember(const View& view, const MemberView& member) {
  const PodFacts* pod = member.pod();
  const std::string& name = member.name;
  // While a claim is being deleted, even an ended pod keeps Kubernetes from deleting its data.
  const bool holds_data = member.volume() && member.volume()->terminating;
  if (pod && !pod->terminating && !holds_data &&
      (pod->phase == PodPhase::kFailed || pod->phase == PodPhase::kSucceeded)) {
    return kRecreate.Act(DeletePod{pod->name, pod->uid}, name,
                         "its pod has terminated and will not restart" +
                             (pod->problem.empty() ? std::string() : ": " + pod->problem),
                         {"CreatePod " + name});
  }
  // A voter is always on record, because its volume gets the member id before the promotion. If all
  // records are gone, any slot with a volume may be a member. Starting it does no harm: its server
  // finds out whether it is one.
  const bool no_records = !view.list_known() && view.voters() == 0;
  const bool may_be_member = member.joined || (no_records && member.volume() != nullptr);
  if (!may_be_member || !FailureEvidence(view, member).empty()) return std::nullopt;
  if (pod && pod->terminating) {
    return kRecreate.Wait(name, name + " has no running pod", PodDeletionWait(view, *pod));
  }
  if (pod) return std::nullopt;
  if (member.volume()->terminating) {
    return kRecreate.Wait(name, name + " has no pod, and its PVC is being deleted",
                          "PVC " + member.volume()->name + " to be deleted");
  }
  CreatePod step = PodOf(view, member);
  step.source = SourceForMissingPod(view, member);
  return kRecreate.Act(step, name,
                       name + " has no pod; a new one is created on its existing volume");
}

// Neither change is part of the revision, so that it restarts no running member.
Verdict RetryImagePull(const View& view, const MemberView& member) {
  // Bounds the rate if an admission webhook undoes the change.
  constexpr auto kPodAgeMin = std::chrono::seconds(20);
  const PodFacts* pod = member.pod();
  if (pod == nullptr || !pod->pull.fails || pod->terminating || member.server())
    return std::nullopt;
  if (member.leaving || !member.volume() || member.volume()->terminating) return std::nullopt;
  if (pod->created && view.now() - *pod->created < kPodAgeMin) return std::nullopt;
  const std::string& secret = pod->pull.late_secret;
  if (secret.empty() && pod->pull.alias != view.desired().reference) return std::nullopt;
  Plan plan = kRecreate.Act(DeletePod{pod->name, pod->uid}, member.name,
                            member.name + " cannot pull its image, so its pod is recreated with " +
                                (secret.empty() ? pod->pull.alias : "the pull Secret " + secret),
                            {"CreatePod " + member.name});
  if (!view.formed() || Sealing(view) != nullptr) plan.operation = api::Operation::kBootstrap;
  return WaitIfRefused(view, std::move(plan));
}

}  // namespace

Verdict RecreatePod(const View& view) {
  for (const MemberView& member : view.members()) {
    if (Verdict retry = RetryImagePull(view, member); retry && retry->step()) return retry;
  }
  if (!view.formed() || IsRecoveringFromSurvivor(view)) return std::nullopt;
  Verdict wait;
  for (const MemberView& member : view.members()) {
    // A leaving member is started again if its vote is still needed for its own removal.
    const bool needed = !view.HasQuorum() && (member.listed || !view.list_known());
    if (member.slot == nullptr || (member.leaving && !needed) || IsLeftBehind(member)) continue;
    if (member.leaving && (!member.volume() || member.volume()->retained)) continue;
    Verdict verdict = WaitIfRefused(view, ForMember(view, member));
    if (verdict) verdict = PlannedDowntime(view).Mark(*std::move(verdict));
    if (verdict && verdict->step()) return verdict;
    if (verdict && !wait) wait = std::move(verdict);
  }
  return wait;
}

}  // namespace quorate::op::plan
