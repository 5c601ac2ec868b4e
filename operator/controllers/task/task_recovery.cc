// Tasks with which the user approves a quorum recovery from the surviving member, or its undo. The
// cluster controller does the work (operator/cluster/plan/rules/recover.cc and undo_recovery.cc).
#include "operator/api/names.h"
#include "operator/cluster/status/conditions.h"
#include "operator/cluster/status/warnings.h"
#include "operator/controllers/task/task_handler.h"
#include "operator/model/history.h"

namespace quorate::op::controllers::task {
namespace {

using api::TaskOutcome;
namespace resources = kube::resources;

// How long a task waits while the status does not ask for approval. A member that is briefly
// unresponsive can cause that.
constexpr std::chrono::minutes kTransientFaultTime{1};

bool IsYoung(const TaskContext& context) {
  const auto& begun = context.task.status.start_time;
  return context.now - begun.value_or(context.task.meta.created.value_or(context.now)) <
         kTransientFaultTime;
}

// The resourceVersion makes Kubernetes reject the approval if the cluster has changed since it was
// read.
Status WriteApproval(const TaskContext& context, std::string_view annotation) {
  const api::ObjectMeta& meta = context.cluster.meta;
  const kube::Json patch{{"metadata",
                          {{"resourceVersion", meta.resource_version},
                           {"annotations", {{std::string(annotation), meta.uid}}}}}};
  TRY(context.live.Patch(resources::kEtcdClusters, {meta.namespace_name, meta.name},
                         kube::PatchType::kMerge, patch, {}));
  return {};
}

bool HasApproval(const TaskContext& context, std::string_view annotation) {
  return context.cluster.meta.annotations.contains(std::string(annotation));
}

// --- recoverQuorum ---

// Whether the status says that the cluster could be recovered from one member, given approval.
bool AsksForApproval(const api::EtcdCluster& cluster) {
  return cluster.status.plan.wait_reason == api::WaitReason::kRecoveryApproval;
}

std::string RecoveryPlan(const TaskContext& context) {
  return "the cluster will be recovered from one member; its status is waiting for " +
         context.cluster.status.plan.waiting_for;
}

// A later loss of quorum may lose more data than the user has reviewed, so the task waits only as
// long as a transient fault can last.
TaskResult NotAskedFor(const TaskContext& context) {
  const std::string& message = context.cluster.status.message;
  std::string text = "the status of " + context.ClusterName() + " does not ask for a recovery: " +
                     (message.empty() ? "its members are healthy" : message);
  const bool may_ask = !IsAvailable(context.cluster) && IsYoung(context);
  return may_ask ? TaskResult::Wait(std::move(text)) : TaskResult::Failed(std::move(text));
}

Result<TaskResult> PlanRecovery(const TaskContext& context, api::TaskStatus& status) {
  if (!AsksForApproval(context.cluster)) return NotAskedFor(context);
  status.steps = {{"", TaskOutcome::kPending, "", context.cluster.meta.uid}};
  status.plan = RecoveryPlan(context);
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActRecovery(const TaskContext& context, api::TaskStatus& status) {
  api::TaskStep& step = status.steps.front();
  const bool approved = HasApproval(context, api::kAnnotationRecover);
  if (IsAvailable(context.cluster) && !approved) {
    step.outcome = TaskOutcome::kDone;
    return TaskResult::Done(
        "the cluster has quorum again; the operator will add the missing members");
  }
  if (approved || step.outcome != TaskOutcome::kPending) {
    step.outcome = TaskOutcome::kRunning;
    return TaskResult::Wait("the operator is recovering the cluster: " +
                            context.cluster.status.message);
  }
  if (!AsksForApproval(context.cluster)) return NotAskedFor(context);
  const bool was_reviewed = context.spec().approval == api::TaskApproval::kRequired;
  if (was_reviewed && status.plan != RecoveryPlan(context)) {
    return TaskResult::Failed(
        "the data that would be lost has changed since the plan was approved. Review the status "
        "of " +
        context.ClusterName() + " and create a new task");
  }
  TRY(WriteApproval(context, api::kAnnotationRecover));
  step.outcome = TaskOutcome::kRunning;
  step.message = "the approval is recorded";
  return TaskResult::Wait("the operator is recovering the cluster");
}

// --- undoRecovery ---

// Returns the RecoveryCanBeUndone condition, or nullptr if the cluster does not have it now.
const api::Condition* FindOffer(const api::EtcdCluster& cluster) {
  return status::FindCondition(cluster.status.conditions, status::kRecoveryCanBeUndone);
}

Result<TaskResult> PlanUndo(const TaskContext& context, api::TaskStatus& status) {
  if (model::HistoryOf(context.cluster).former.voters == 0) {
    return TaskResult::Failed(context.ClusterName() +
                              " has no old members, so there is no recovery to undo");
  }
  const api::Condition* offer = FindOffer(context.cluster);
  if (offer == nullptr) {
    return TaskResult::Wait("too few volumes of the old members of " + context.ClusterName() +
                            " are usable to form a quorum");
  }
  status.steps = {{"", TaskOutcome::kPending, "", context.cluster.meta.uid}};
  status.plan = offer->message;
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ActUndo(const TaskContext& context, api::TaskStatus& status) {
  api::TaskStep& step = status.steps.front();
  if (HasApproval(context, api::kAnnotationUndoRecovery)) {
    step.outcome = TaskOutcome::kRunning;
    return TaskResult::Wait("the cluster is reverting to its old members: " +
                            context.cluster.status.message);
  }
  const model::FormerMembers former = model::HistoryOf(context.cluster).former;
  const bool changed = former.undone && former.since >= context.task.status.start_time;
  if (changed) {
    step.outcome = TaskOutcome::kRunning;
    if (!former.returning.empty() || !IsAvailable(context.cluster)) {
      return TaskResult::Wait("the old members are starting: " + context.cluster.status.message);
    }
    step.outcome = TaskOutcome::kDone;
    return TaskResult::Done(
        "the old members are serving again; the operator will add the missing ones");
  }
  if (step.outcome != TaskOutcome::kPending) {
    return TaskResult::Failed("the approval was withdrawn before the undo took effect");
  }
  if (FindOffer(context.cluster) == nullptr) {
    return TaskResult::Wait("too few volumes of the old members are usable");
  }
  TRY(WriteApproval(context, api::kAnnotationUndoRecovery));
  step.outcome = TaskOutcome::kRunning;
  step.message = "the approval is recorded";
  return TaskResult::Wait("the cluster is reverting to its old members");
}

}  // namespace

const TaskHandler kRecoverQuorumHandler{PlanRecovery, ActRecovery};
const TaskHandler kUndoRecoveryHandler{PlanUndo, ActUndo};

}  // namespace quorate::op::controllers::task
