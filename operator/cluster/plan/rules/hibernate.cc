// spec.replicas is 0: stop the pods, keep members and volumes as they are. When replicas rises
// above 0 again, RecreatePod starts all pods on their volumes before any scaling. A pod whose
// volume claim is being deleted runs on, because its data would be deleted with it.
//
// The timeline is closed first (planned_stop.h). Nobody makes backups of a hibernated cluster, so a
// final one is taken if spec.deletion.backupStoreRef names a store for it.
//
// A cluster that was handed over is stopped in the same way (hand_over.cc).
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/closing.h"
#include "operator/cluster/plan/rules/migration.h"
#include "operator/cluster/plan/rules/planned_stop.h"
#include "operator/cluster/plan/rules/recovery.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kHibernate{"hibernate", api::Operation::kHibernate};

Plan AwaitReopening(const View& view, const std::string& reason) {
  const std::optional<HandoverAnswer>& answer = view.observed().closing.handover;
  const std::string id = answer ? ReopenChoice(view, *answer).id : "";
  if (!answer || IsApproved(view, id))
    return kHibernate.WaitBriefly(view, "", reason, "the store to report on the handover");
  Plan wait = kHibernate.Wait<WaitingForUser>(
      "", reason,
      "you to delete this EtcdCluster, or to set spec.handover again. To serve here instead, read "
      "status.choices and run " +
          ApprovalHint(view, id));
  wait.look_again = view.now() + std::chrono::seconds(10);
  return wait;
}

}  // namespace

Verdict Hibernate(const View& view) {
  if (view.spec().replicas != 0) return std::nullopt;
  const std::string reason = DescribeHibernation(view);
  if (view.MovesIn() && view.active() > 0) {
    return kHibernate.Wait(
        "",
        "spec.replicas is 0, but no pod is stopped because the source cluster would lose quorum",
        "spec.replicas to be raised above 0, or the EtcdCluster to be deleted");
  }
  if (Verdict wait = AwaitAnswer(view, kHibernate, reason)) return wait;
  if (Verdict closing = AwaitClosing(view, kHibernate, "spec.replicas is 0")) return closing;
  const PodFacts* stopping = nullptr;
  const MemberView* doomed = nullptr;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod == nullptr) continue;
    if (member.doomed && !pod->terminating && !IsHandedOver(view)) {
      doomed = &member;
      continue;
    }
    if (!pod->terminating)
      return kHibernate.Act(DeletePod{pod->name, pod->uid}, member.name, reason);
    stopping = pod;
  }
  Verdict offer = AwaitStores(view, kHibernate, reason);
  if (offer && (offer->step() || !AsksToReopen(view))) return offer;
  if (AsksToReopen(view)) return AwaitReopening(view, reason);
  if (stopping) return kHibernate.Wait(stopping->name, reason, PodDeletionWait(view, *stopping));
  if (doomed) {
    return kHibernate.Wait(
        doomed->name,
        reason + "; only " + doomed->name +
            " keeps running, because its PVC is being deleted and its data would be "
            "lost with its pod",
        "spec.replicas to be raised above 0, so that the member can be replaced");
  }
  if (IsHandedOver(view)) return kHibernate.Wait("", reason, "the EtcdCluster to be deleted");
  return kHibernate.Wait("", reason, "spec.replicas to be raised above 0");
}

}  // namespace quorate::op::plan
