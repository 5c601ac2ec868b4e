// QuorumLost: too few members answer. The operator removes no member and deletes no data.
// RecreatePod keeps starting pods on their own volumes, and this rule waits. If the quorum is lost
// for good, the status says how to go on from the member that is left (Recover), or how to save its
// data.
#include <algorithm>
#include <set>

#include "foundation/base/strings.h"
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

// The data of the members on these nodes is not known to be lost.
std::vector<std::string> SilentNodes(const View& view) {
  std::set<std::string> nodes;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (view.IsVoter(member) && pod != nullptr && pod->node_silent_since) nodes.insert(pod->node);
  }
  return {nodes.begin(), nodes.end()};
}

// A network volume can attach elsewhere once its Node is deleted, and a local one counts as lost.
std::string WaitForNodes(const std::vector<std::string>& nodes) {
  return strings::Join(nodes, ", ") + " to return. If " +
         (nodes.size() == 1 ? "it cannot, power it" : "they cannot, power them") +
         " off and run: kubectl delete node " + strings::Join(nodes, " ");
}

// When a volume that cannot be reached counts as lost.
std::string DescribeVolumeLoss(const View& view) {
  if (view.observed().nodes_forbidden) {
    return "; the operator may not read Nodes, so if a machine is powered off for good, delete its "
           "member's PVC, and then its pod with --force";
  }
  const auto is_stranded = [&](const MemberView& member) {
    return view.IsVoter(member) && member.volume() && member.volume()->no_usable_node;
  };
  if (std::ranges::none_of(view.members(), is_stranded)) return "";
  return "; a volume whose Node is deleted counts as lost after spec.repair.gracePeriod";
}

// What brings the cluster back. Members that cannot recover are not waited for.
std::string WayOut(const View& view, const QuorumAssessment& outlook) {
  const std::vector<std::string> nodes = SilentNodes(view);
  std::string restart = nodes.empty()
                            ? "members to restart on their volumes" + DescribeVolumeLoss(view)
                            : WaitForNodes(nodes);
  for (const MemberView& member : view.members()) restart += DescribeDelayedUpdate(view, member);
  if (!view.desired().history.old_members.returning.empty()) {
    const auto undo = UndoRecoveryChoice(view);
    if (!undo) return restart;
    return restart +
           "; to revert to the members that ran before them: " + ApprovalHint(view, undo->id);
  }
  if (outlook.failed.empty() || view.list_known()) return restart;
  if (!outlook.IsPermanentlyLost())
    return nodes.empty() ? "the other members to respond" + DescribeVolumeLoss(view)
                         : WaitForNodes(nodes);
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

std::string DescribeOutage(const View& view, const QuorumAssessment& outlook) {
  std::string reason = "the cluster is down: ";
  if (outlook.answering >= View::Quorum(outlook.voters)) {
    reason += "enough voters are running, but they have no leader or respond too slowly";
  } else if (outlook.voters == 1) {
    reason += "the only voter is not running";
  } else {
    reason += std::to_string(outlook.answering) + " of " + Count(outlook.voters, "voter") +
              " are running";
  }
  // With a command to run, the members' symptoms are left to the condition Degraded.
  const bool has_command =
      LossOf(view) || (!SilentNodes(view).empty() && !outlook.IsPermanentlyLost());
  if (has_command && !IsSourceGone(view)) return reason;
  if (!outlook.missing.empty()) reason += " (" + outlook.missing + ")";
  // The page is named here, because the message may end with a command that users copy.
  return reason + "; see docs/troubleshoot/quorum-loss.md";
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
  const std::string reason = DescribeOutage(view, outlook);
  Plan wait = kQuorumLost.Wait("", reason, WayOut(view, outlook));
  const bool undoing = !view.desired().history.old_members.returning.empty();
  if (!outlook.IsPermanentlyLost() && !undoing) ReportRejectedPods(view, wait);
  // Else enough members can come back, or they serve where the operator does not reach them.
  if (outlook.IsPermanentlyLost() && !view.list_known()) wait.outcome = WaitingForUser();
  return LossOf(view) ? OfferChoices(view, std::move(wait))
                      : PlannedDowntime(view).Mark(std::move(wait));
}

}  // namespace quorate::op::plan
