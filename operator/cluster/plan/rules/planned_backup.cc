#include "operator/cluster/plan/rules/planned_backup.h"

#include <algorithm>
#include <chrono>

namespace quorate::op::plan {
namespace {

constexpr const char* kForeground = "foregroundDeletion";  // metav1.FinalizerDeleteDependents

// Kubernetes deletes the pods itself, and would do so with new ones. The slots go with them, and
// then the mark of such a deletion.
bool EndsInForeground(const View& view) {
  if (view.desired().deleted() && view.observed().slots.empty()) return true;
  const auto& finalizers = view.desired().cluster.meta.finalizers;
  return view.desired().deleted() && std::ranges::find(finalizers, kForeground) != finalizers.end();
}

bool EndsWithItsNamespace(const View& view) {
  return std::ranges::any_of(view.observed().refusals, &Refusal::namespace_terminating);
}

// Said of a backup that has a problem.
std::string HowToGoWithout(const View& view) {
  return "; to go on without it: kubectl -n " + view.desired().ns() + " patch etcdcluster " +
         view.desired().name() +
         R"( --type=merge -p '{"spec":{"deletion":{"backupStoreRef":null}}}')";
}

// A backup that waits for a store or a quorum may have what it needs in a moment.
bool IsLate(const View& view, const PlanMaker& plans) {
  constexpr auto kFairTime = std::chrono::minutes(5);
  const api::PlanStatus& plan = view.desired().cluster.status.plan;
  return plan.operation == plans.operation && plan.since && view.now() - *plan.since >= kFairTime;
}

}  // namespace

Verdict AwaitBackup(const View& view, const PlanMaker& plans, const PlannedBackup& backup,
                    const BackupFirst& change) {
  if (backup.name.empty()) return std::nullopt;
  if (!backup.phase) {
    return WaitIfRefused(view, plans.Act(StartBackup{backup.name, change.store}, change.member,
                                         change.why + "; a backup comes first", change.then));
  }
  const std::string problem = backup.problem.empty() ? "" : ": " + backup.problem;
  switch (*backup.phase) {
    case api::BackupPhase::kCompleted:
      return std::nullopt;
    case api::BackupPhase::kPending:
    case api::BackupPhase::kRunning:
      return plans.Wait(change.member, change.why + "; a backup comes first",
                        "backup " + backup.name + " to be complete" + problem,
                        api::WaitReason::kBackup);
    case api::BackupPhase::kFailed:
      break;
  }
  Plan wait = plans.Wait(
      change.member,
      change.why + "; the backup that comes first, " + backup.name + ", failed" + problem,
      "another backup. Correct the cause, then: kubectl -n " + view.desired().ns() +
          " delete etcdbackup " + backup.name,
      api::WaitReason::kBackup);
  wait.hopeless = true;
  return wait;
}

Verdict AwaitFinalBackup(const View& view, const PlanMaker& plans, const std::string& why) {
  const auto& store = view.spec().deletion.backup_store_ref;
  const PlannedBackup& backup = view.observed().last_backup;
  if (!store || backup.name.empty() || EndsWithItsNamespace(view)) return std::nullopt;
  Verdict wait = AwaitBackup(
      view, plans, backup,
      {.store = store->name, .member = "", .why = why, .then = {"DeletePod for each member"}});
  if (!wait || wait->next) return wait;
  const bool foreground = EndsInForeground(view);
  if (Verdict pod = foreground ? std::nullopt : RecreatePod(view); pod && pod->next) return pod;
  if (foreground) {
    wait->reason += "; the deletion is in the foreground, so Kubernetes ends the members before it";
  }
  const bool troubled = foreground || !backup.problem.empty() || !view.HasQuorum();
  if (wait->hopeless || wait->refused || troubled) wait->waiting_for += HowToGoWithout(view);
  wait->hopeless = wait->hopeless || (troubled && IsLate(view, plans));
  return wait;
}

}  // namespace quorate::op::plan
