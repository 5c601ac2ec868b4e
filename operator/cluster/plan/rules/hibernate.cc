// spec.replicas is 0: stop the pods, keep members and volumes as they are. When replicas rises
// above 0 again, RecreatePod starts all pods on their volumes before any scaling. A pod whose
// volume claim is being deleted runs on, because its data would be deleted with it.
//
// Nobody makes backups of a cluster that sleeps, perhaps for months. So a last one is made before
// the pods stop, if spec.deletion.backupStoreRef names a store for it.
#include "operator/cluster/plan/rules/migration.h"
#include "operator/cluster/plan/rules/planned_backup.h"

namespace quorate::op::plan {

Verdict Hibernate(const View& view) {
  if (view.spec().replicas != 0) return std::nullopt;
  constexpr PlanMaker kPlans{"hibernate", api::Operation::kHibernate};
  const std::string reason =
      "spec.replicas is 0: the pods are stopped, and the members and their data are kept";
  if (view.MovesIn() && view.active() > 0) {
    return kPlans.Wait(
        "",
        "spec.replicas is 0, but no pod is stopped because the source cluster would lose quorum",
        "spec.replicas to be raised above 0, or the EtcdCluster to be deleted");
  }
  if (Verdict wait = AwaitAnswer(view, kPlans, reason)) return wait;
  if (Verdict backup = AwaitFinalBackup(view, kPlans, "spec.replicas is 0")) return backup;
  const PodFacts* stopping = nullptr;
  const MemberView* doomed = nullptr;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod == nullptr) continue;
    if (member.doomed && !pod->terminating) {
      doomed = &member;
      continue;
    }
    if (!pod->terminating) return kPlans.Act(DeletePod{pod->name, pod->uid}, member.name, reason);
    stopping = pod;
  }
  if (stopping)
    return kPlans.Wait(stopping->name, reason, "pod " + stopping->name + " to terminate");
  if (doomed) {
    return kPlans.Wait(doomed->name,
                       reason + "; only " + doomed->name +
                           " keeps running, because its PVC is being deleted and its data would be "
                           "lost with its pod",
                       "spec.replicas to be raised above 0, so that the member can be replaced");
  }
  return kPlans.Wait("", reason, "spec.replicas to be raised above 0");
}

}  // namespace quorate::op::plan
