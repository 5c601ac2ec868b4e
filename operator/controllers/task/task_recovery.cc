// Tasks with which a person agrees that a cluster goes on from the member that is left after its
// quorum was lost, or that it goes back to the members that were left behind then. The cluster's
// own controller does the work (plan/rules/recover.cc and undo_recovery.cc).
#include "operator/api/names.h"
#include "operator/cluster/status/conditions.h"
#include "operator/cluster/status/warnings.h"
#include "operator/controllers/task/task_handler.h"
#include "operator/model/former_members.h"

namespace quorate::op::controllers::task {
namespace {

using api::TaskOutcome;
namespace resources = kube::resources;

// How long a task waits for a status that no longer asks for consent. A member that does not answer
// for a moment can cause that.
constexpr std::chrono::minutes kPassingFault{1};

bool IsYoung(const TaskContext& scene) {
  const auto& begun = scene.task.status.start_time;
  return scene.now - begun.value_or(scene.task.meta.created.value_or(scene.now)) < kPassingFault;
}

// The version makes Kubernetes refuse the consent if the cluster has changed since it was read.
Status WriteConsent(const TaskContext& scene, std::string_view annotation) {
  const api::ObjectMeta& meta = scene.cluster.meta;
  const kube::Json patch{{"metadata",
                          {{"resourceVersion", meta.resource_version},
                           {"annotations", {{std::string(annotation), meta.uid}}}}}};
  TRY(scene.live.Patch(resources::kEtcdClusters, {meta.namespace_name, meta.name},
                       kube::PatchType::kMerge, patch, {}));
  return {};
}

bool HasConsent(const TaskContext& scene, std::string_view annotation) {
  return scene.cluster.meta.annotations.contains(std::string(annotation));
}

// --- recoverQuorum ---

// Whether the status says that the cluster could go on from one member, if a person agrees.
bool AsksForConsent(const api::EtcdCluster& cluster) {
  return cluster.status.plan.wait_reason == api::WaitReason::kRecoveryApproval;
}

std::string RecoveryPlan(const TaskContext& scene) {
  return "the cluster goes on from one member: " + scene.cluster.status.plan.waiting_for;
}

// A loss that comes later may cost more than the person has read of. So the task waits no longer
// than a passing fault can last.
TaskResult NotAskedFor(const TaskContext& scene) {
  const std::string& message = scene.cluster.status.message;
  std::string text = "the status of " + scene.ClusterName() + " does not ask for a recovery: " +
                     (message.empty() ? "its members are well" : message);
  const bool may_ask = !IsAvailable(scene.cluster) && IsYoung(scene);
  return may_ask ? TaskResult::Wait(std::move(text)) : TaskResult::Failed(std::move(text));
}

Result<TaskResult> PlanRecovery(const TaskContext& scene, api::TaskStatus& status) {
  if (!AsksForConsent(scene.cluster)) return NotAskedFor(scene);
  status.steps = {{"", TaskOutcome::kPending, "", scene.cluster.meta.uid}};
  status.plan = RecoveryPlan(scene);
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActRecovery(const TaskContext& scene, api::TaskStatus& status) {
  api::TaskStep& step = status.steps.front();
  const bool agreed = HasConsent(scene, api::kAnnotationRecover);
  if (IsAvailable(scene.cluster) && !agreed) {
    step.outcome = TaskOutcome::kDone;
    return TaskResult::Done("a quorum answers again; the operator adds the missing members");
  }
  if (agreed || step.outcome != TaskOutcome::kPending) {
    step.outcome = TaskOutcome::kRunning;
    return TaskResult::Wait("the operator recovers the cluster: " + scene.cluster.status.message);
  }
  if (!AsksForConsent(scene.cluster)) return NotAskedFor(scene);
  const bool was_read = scene.spec().approval == api::TaskApproval::kRequired;
  if (was_read && status.plan != RecoveryPlan(scene)) {
    return TaskResult::Failed(
        "what would be lost has changed since the plan was approved. Read the status of " +
        scene.ClusterName() + " and make another task");
  }
  TRY(WriteConsent(scene, api::kAnnotationRecover));
  step.outcome = TaskOutcome::kRunning;
  step.message = "the consent is given";
  return TaskResult::Wait("the operator recovers the cluster");
}

// --- undoRecovery ---

// The offer of the cluster's status; nullptr: it makes none now.
const api::Condition* FindOffer(const api::EtcdCluster& cluster) {
  return status::FindCondition(cluster.status.conditions, status::kRecoveryCanBeUndone);
}

Result<TaskResult> PlanUndo(const TaskContext& scene, api::TaskStatus& status) {
  if (model::FormerMembersOf(scene.cluster).voters == 0) {
    return TaskResult::Failed(scene.ClusterName() +
                              " has left no members behind, so there is no recovery to undo");
  }
  const api::Condition* offer = FindOffer(scene.cluster);
  if (offer == nullptr) {
    return TaskResult::Wait("too few of the volumes that " + scene.ClusterName() +
                            " has left behind can be used; its former members need a quorum");
  }
  status.steps = {{"", TaskOutcome::kPending, "", scene.cluster.meta.uid}};
  status.plan = offer->message;
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActUndo(const TaskContext& scene, api::TaskStatus& status) {
  api::TaskStep& step = status.steps.front();
  if (HasConsent(scene, model::kAnnotationUndoRecovery)) {
    step.outcome = TaskOutcome::kRunning;
    return TaskResult::Wait("the cluster goes back to its former members: " +
                            scene.cluster.status.message);
  }
  const model::FormerMembers former = model::FormerMembersOf(scene.cluster);
  const bool changed = former.undone && former.since >= scene.task.status.start_time;
  if (changed) {
    step.outcome = TaskOutcome::kRunning;
    if (!former.returning.empty() || !IsAvailable(scene.cluster)) {
      return TaskResult::Wait("the former members start: " + scene.cluster.status.message);
    }
    step.outcome = TaskOutcome::kDone;
    return TaskResult::Done("the former members serve again; the operator adds the missing ones");
  }
  if (step.outcome != TaskOutcome::kPending) {
    return TaskResult::Failed("the consent was taken back before the cluster had changed");
  }
  if (FindOffer(scene.cluster) == nullptr) {
    return TaskResult::Wait("too few of the volumes that were left behind can be used");
  }
  TRY(WriteConsent(scene, model::kAnnotationUndoRecovery));
  step.outcome = TaskOutcome::kRunning;
  step.message = "the consent is given";
  return TaskResult::Wait("the cluster goes back to its former members");
}

}  // namespace

const TaskHandler kRecoverQuorumHandler{PlanRecovery, ActRecovery};
const TaskHandler kUndoRecoveryHandler{PlanUndo, ActUndo};

}  // namespace quorate::op::controllers::task
