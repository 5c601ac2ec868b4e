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
  const std::string reason = "spec.replicas is 0: pods are stopped, members and data are kept";
  if (view.MovesIn() && view.active() > 0) {
    return kPlans.Wait("",
                       "spec.replicas is 0, but members of the old cluster would lose their quorum "
                       "with ours: no pod is stopped",
                       "spec.replicas to rise, or the EtcdCluster to be deleted");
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
  if (stopping) return kPlans.Wait(stopping->name, reason, "pod " + stopping->name + " to be gone");
  if (doomed) {
    return kPlans.Wait(doomed->name,
                       reason + "; only " + doomed->name +
                           " runs on, because its volume claim is being deleted and its data would "
                           "go with its pod",
                       "spec.replicas to rise, so that it can be replaced");
  }
  return kPlans.Wait("", reason, "spec.replicas to rise");
}

}  // namespace quorate::op::plan
