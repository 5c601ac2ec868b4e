// QuorumLost: too few members answer. The operator removes no member and deletes no data.
// RecreatePod keeps starting pods on their own volumes, and this rule waits. If the quorum is lost
// for good, the status says how to go on from the member that is left (Recover), or how to save its
// data.
#include <set>

#include "operator/api/names.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/cluster/plan/planned_downtime.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/cluster/plan/undo.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kQuorumLost{"quorum lost", api::Operation::kBlocked};

// The data of these members is not known to be lost.
std::string HintFor(const View& view) {
  std::string nodes;
  std::set<std::string> named;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (!view.IsVoter(member) || pod == nullptr || !pod->node_silent_since) continue;
    if (!named.insert(pod->node).second) continue;
    nodes += (nodes.empty() ? "" : ", ") + pod->node;
  }
  if (nodes.empty()) return "";
  return "; bring back " + nodes +
         ". If a machine is permanently lost, power it off and run kubectl delete node: a network "
         "volume can then attach elsewhere, and a local volume counts as lost after "
         "spec.repair.gracePeriod, so that a quorum recovery can be offered";
}

// What brings the cluster back. Members that cannot recover are not waited for.
std::string WayOut(const View& view, const QuorumAssessment& outlook) {
  std::string restart = "members to restart on their volumes" + HintFor(view);
  for (const MemberView& member : view.members()) restart += DescribeDelayedUpdate(view, member);
  if (!view.desired().history.old_members.returning.empty()) {
    const auto undo = UndoRecoveryChoice(view);
    if (!undo) return restart;
    return restart +
           "; to revert to the members that ran before them: " + ApprovalHint(view, undo->id);
  }
  if (outlook.failed.empty() || view.list_known()) return restart;
  if (!outlook.IsPermanentlyLost()) return "the other members to respond" + HintFor(view);
  const MemberView* survivor = outlook.survivor;
  if (!outlook.undecided.empty()) {
    return outlook.undecided +
           " to respond, because the cluster can only be recovered from a single member. First "
           "bring back " +
           outlook.undecided +
           ", which may have the newest data; only if that is impossible, power off its machine "
           "and run kubectl delete node";
  }
  if (survivor == nullptr || outlook.AllowsRecovery()) return "a restore";
  return "you to save the data of each responding member, and restore the backup with the highest "
         "revision into a new cluster (bootstrap.restore); the operator does not recover from " +
         survivor->name + " automatically, because " + outlook.obstacle;
}

// Which members are lost, if that is known.
std::string DescribeLoss(const View& view, const QuorumAssessment& outlook) {
  const bool undoing = !view.desired().history.old_members.returning.empty();
  if (undoing || outlook.failed.empty() || view.list_known()) return "";
  return "; " + outlook.failed + " cannot recover" +
         (outlook.IsPermanentlyLost() ? "" : ", but the others are enough for a quorum");
}

// This wait outranks those of the rules whose steps were refused, so it reports for them.
void ReportRejectedPods(const View& view, Plan& wait) {
  for (const Refusal& refusal : view.observed().refusals) {
    if (refusal.step != DeletePod::kName) continue;
    wait.waiting_for = "Kubernetes to allow a new pod for " + refusal.subject + ": " + refusal.why;
    wait.outcome = WaitingForUser();
  }
  for (const MemberView& member : view.members()) {
    if (member.rejection == nullptr) continue;
    wait.waiting_for = "Kubernetes to allow the pod of " + member.name + ", or a corrected spec";
    if (StaysRejected(view, member)) {
      wait.outcome = WaitingForUser();
    } else {
      wait.look_again = view.now() + std::chrono::seconds(1);
    }
  }
}

Plan WaitForAccess(const View& view) {
  if (const LoginRefusal* refusal = FindRefusedCredentials(view)) {
    return kQuorumLost.Wait<WaitingForUser>(
        "", "the members' pods are ready, but the operator cannot log in", refusal->remedy);
  }
  return kQuorumLost.Wait(
      "",
      "the members' pods are ready, but the operator cannot connect to their port " +
          std::to_string(api::kClientPort),
      "a connection; check NetworkPolicies, the service mesh and the members' nodes");
}

}  // namespace

Verdict QuorumLost(const View& view) {
  if (!view.formed() || view.HasQuorum() || view.voters() == 0) return std::nullopt;
  if (Sealing(view)) return std::nullopt;  // Bootstrap stopped the pod and starts it again
  if (IsRecoveringFromSurvivor(view)) return std::nullopt;  // Recover tells what it does
  if (IsQuorumUnreachable(view)) return WaitForAccess(view);
  if (IsElectingLeader(view))
    return PlannedDowntime(view).Mark(
        kQuorumLost.WaitBriefly(view, "", "enough voters are running", "a leader"));
  const QuorumAssessment outlook = AssessQuorum(view);
  const bool alone = outlook.voters == 1 && outlook.answering == 0;
  std::string reason = alone ? "the only voter is not running"
                             : std::to_string(outlook.answering) + " of " +
                                   Count(outlook.voters, "voter") + " are running, " +
                                   std::to_string(View::Quorum(outlook.voters)) +
                                   " are needed for quorum";
  if (outlook.answering >= View::Quorum(outlook.voters)) {
    reason = "enough voters are running, but they have no leader or respond too slowly";
  }
  reason += "; no member is removed";
  if (!outlook.missing.empty()) reason += " (" + outlook.missing + ")";
  // The page is named here, because the message may end with a command that users copy.
  reason += DescribeLoss(view, outlook) + "; see docs/troubleshoot/quorum-loss.md";
  Plan wait = kQuorumLost.Wait("", reason, WayOut(view, outlook));
  const bool undoing = !view.desired().history.old_members.returning.empty();
  if (!outlook.IsPermanentlyLost() && !undoing) ReportRejectedPods(view, wait);
  // Else enough members can come back, or they serve where the operator does not reach them.
  if (outlook.IsPermanentlyLost() && !view.list_known()) wait.outcome = WaitingForUser();
  return LossOf(view) ? OfferChoices(view, std::move(wait))
                      : PlannedDowntime(view).Mark(std::move(wait));
}

}  // namespace quorate::op::plan
