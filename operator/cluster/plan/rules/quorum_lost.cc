// QuorumLost: too few members answer. The operator removes no member and deletes no data.
// RecreatePod keeps starting pods on their own volumes, and this rule waits. If the quorum is lost
// for good, the status says how to go on from the member that is left (Recover), or how to save its
// data.
#include <set>

#include "operator/cluster/plan/evidence.h"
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

// The newest good backup; "": there is none.
std::string NewestBackup(const View& view) {
  const api::LastBackupStatus& backup = view.desired().cluster.status.backup;
  if (backup.last_successful_name.empty()) return "";
  const auto& time = backup.last_successful_time;
  return "; the latest is EtcdBackup " + backup.last_successful_name + " with revision " +
         std::to_string(backup.last_successful_revision) +
         (time ? " from " + api::FormatTime(*time) : "");
}

// The choice between the surviving member and the backups; the one that loses less comes first.
std::string OfferRecovery(const View& view, const QuorumAssessment& outlook) {
  const MemberView& survivor = *outlook.survivor;
  const std::string recovery = "the cluster can be recovered from " + survivor.name +
                               ", which has revision " +
                               std::to_string(survivor.server()->revision) +
                               " (later writes are lost, all volumes are retained, and clients "
                               "that watch or cache must be restarted). ";
  const std::string machines =
      outlook.machines.empty()
          ? std::string()
          : "First make sure that the machines of " + outlook.machines + " are powered off. ";
  const std::string approval = "To approve: " + RecoveryApprovalCommand(view);
  const std::int64_t stored = RevisionOnlyInBackups(view, survivor);
  if (stored == 0) return "you to approve a recovery: " + recovery + machines + approval;
  const auto& backups = view.observed().restore_candidates.backups;
  const std::string restore = backups.empty()
                                  ? "Create an EtcdRestore with safetyBackup.policy: Skip"
                                  : "To restore EtcdBackup " + DescribeBackup(backups.front()) +
                                        ": " + RestoreCommand(view, backups.front());
  return "you to choose a source. A restore loses the least: the backups reach revision " +
         std::to_string(stored) + ". " + machines + restore + " ; otherwise " + recovery + approval;
}

// What brings the cluster back. Members that cannot recover are not waited for.
std::string WayOut(const View& view, const QuorumAssessment& outlook) {
  std::string restart = "members to restart on their volumes" + HintFor(view);
  if (!view.desired().history.former.returning.empty()) {
    return restart + "; to revert to the members that ran before them: " + UndoCommand(view);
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
  if (survivor == nullptr) {
    return "you to restore a backup into a new cluster (bootstrap.restore), unless you can recover "
           "that data" +
           NewestBackup(view);
  }
  if (outlook.AllowsRecovery()) return OfferRecovery(view, outlook);
  return "you to save the data of each responding member, and restore the backup with the highest "
         "revision into a new cluster (bootstrap.restore); the operator does not recover from " +
         survivor->name + " automatically, because " + outlook.obstacle;
}

// Which members are lost, if that is known.
std::string DescribeLoss(const View& view, const QuorumAssessment& outlook) {
  const bool undoing = !view.desired().history.former.returning.empty();
  if (undoing || outlook.failed.empty() || view.list_known()) return "";
  return "; " + outlook.failed + " cannot recover" +
         (outlook.IsPermanentlyLost() ? "" : ", but the others are enough for a quorum");
}

}  // namespace

Verdict QuorumLost(const View& view) {
  if (!view.formed() || view.HasQuorum() || view.voters() == 0) return std::nullopt;
  if (Sealing(view)) return std::nullopt;  // Bootstrap stopped the pod and starts it again
  if (IsRecoveringFromSurvivor(view)) return std::nullopt;  // Recover tells what it does
  const QuorumAssessment outlook = AssessQuorum(view);
  const bool alone = outlook.voters == 1 && outlook.answering == 0;
  std::string reason = alone ? "the only voter is not running"
                             : std::to_string(outlook.answering) + " of " +
                                   Count(outlook.voters, "voter") + " are running, " +
                                   std::to_string(View::Quorum(outlook.voters)) +
                                   " are needed for quorum";
  reason += "; no member is removed";
  if (!outlook.missing.empty()) reason += " (" + outlook.missing + ")";
  // The page is named here, because the message may end with a command that users copy.
  reason += DescribeLoss(view, outlook) + "; see docs/troubleshoot/quorum-loss.md";
  Plan wait = kQuorumLost.Wait("", reason, WayOut(view, outlook));
  // Else enough members can come back, or they serve where the operator does not reach them.
  if (outlook.IsPermanentlyLost() && !view.list_known()) wait.outcome = WaitingForUser();
  if (outlook.AllowsRecovery()) {
    wait.look_again = view.now() + std::chrono::seconds(10);
    if (view.desired().history.former.returning.empty()) {
      wait.wait_reason = api::WaitReason::kRecoveryApproval;
    }
  }
  return wait;
}

}  // namespace quorate::op::plan
