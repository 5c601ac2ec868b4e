// Tasks with which the user approves a quorum recovery from the surviving member, or its undo. The
// cluster controller does the work (operator/cluster/plan/rules/recover.cc and undo_recovery.cc).
#include <algorithm>

#include "operator/api/names.h"
#include "operator/controllers/task/task_handler.h"
#include "operator/model/history.h"

namespace quorate::op::controllers::task {
namespace {

using api::ChoiceAction;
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

ChoiceAction ActionOf(const TaskContext& context) {
  return context.spec().recover_quorum ? ChoiceAction::kRecover : ChoiceAction::kUndoRecovery;
}

// Returns nullptr if the cluster does not offer it now.
const api::Choice* FindChoice(const TaskContext& context) {
  const auto& choices = context.cluster.status.choices;
  const auto found = std::ranges::find(choices, ActionOf(context), &api::Choice::action);
  return found == choices.end() ? nullptr : &*found;
}

// A later loss of quorum may lose more data than the user has reviewed, so a recovery waits only as
// long as a transient fault can last.
TaskResult NotOffered(const TaskContext& context) {
  if (ActionOf(context) == ChoiceAction::kUndoRecovery) {
    if (model::HistoryOf(context.cluster).old_members.voters == 0) {
      return TaskResult::Failed(context.ClusterName() +
                                " has no old members, so there is no recovery to undo");
    }
    return TaskResult::Wait("too few volumes of the old members of " + context.ClusterName() +
                            " are usable to form a quorum");
  }
  const std::string& message = context.cluster.status.message;
  std::string text = "the status of " + context.ClusterName() + " does not ask for a recovery: " +
                     (message.empty() ? "its members are healthy" : message);
  const bool may_ask = !IsAvailable(context.cluster) && IsYoung(context);
  return may_ask ? TaskResult::Wait(std::move(text)) : TaskResult::Failed(std::move(text));
}

Result<TaskResult> PlanChoice(const TaskContext& context, api::TaskStatus& status) {
  const api::Choice* const choice = FindChoice(context);
  if (choice == nullptr) return NotOffered(context);
  status.steps = {{"", TaskOutcome::kPending, "", choice->id}};
  status.plan = choice->description + (choice->warning.empty() ? "" : " " + choice->warning);
  if (choice->discarded_revisions > 0) {
    status.plan += " It discards " + std::to_string(*choice->discarded_revisions) +
                   " of the revisions that were backed up; see status.choices of the cluster.";
  }
  return TaskResult::Again(status.plan);
}

Result<TaskResult> ApproveChoice(const TaskContext& context, api::TaskStatus& status) {
  const api::EtcdCluster& cluster = context.cluster;
  api::TaskStep& step = status.steps.front();
  const bool recovers = ActionOf(context) == ChoiceAction::kRecover;
  const std::string annotation(recovers ? api::kAnnotationRecover : api::kAnnotationUndoRecovery);
  const bool is_approved = cluster.meta.annotations.contains(annotation);
  const model::FormerMembers former = model::HistoryOf(cluster).old_members;
  const bool has_begun =
      former.undone != recovers && former.since >= context.task.status.start_time;
  if (!is_approved && IsAvailable(cluster) &&
      (recovers || (has_begun && former.returning.empty()))) {
    step.outcome = TaskOutcome::kDone;
    return TaskResult::Done(std::string(recovers ? "the cluster has quorum again"
                                                 : "the old members are serving again") +
                            "; the operator will add the missing members");
  }
  const api::Choice* const choice = has_begun ? nullptr : FindChoice(context);
  // A task of release 0.3 has the cluster's UID in place of a plan ID.
  if (choice != nullptr && choice->id != step.uid && step.uid != cluster.meta.uid) {
    return TaskResult::Failed(
        "the data that would be lost has changed since the plan was approved. Review the status "
        "of " +
        context.ClusterName() + " and create a new task");
  }
  if (choice != nullptr && step.outcome == TaskOutcome::kPending) {
    TRY(context.live.Patch(resources::kEtcdClusters,
                           {cluster.meta.namespace_name, cluster.meta.name},
                           kube::PatchType::kMerge,
                           {{"metadata", {{"annotations", {{annotation, choice->id}}}}}}, {}));
  } else if (!is_approved && !has_begun) {
    if (step.outcome == TaskOutcome::kPending) return NotOffered(context);
    if (!recovers)
      return TaskResult::Failed("the approval was withdrawn before the undo took effect");
  }
  step.outcome = TaskOutcome::kRunning;
  step.message = "the approval is recorded";
  return TaskResult::Wait((recovers ? "the operator is recovering the cluster: "
                                    : "the cluster is reverting to its old members: ") +
                          cluster.status.message);
}

}  // namespace

const TaskHandler kRecoverQuorumHandler{PlanChoice, ApproveChoice};
const TaskHandler kUndoRecoveryHandler{PlanChoice, ApproveChoice};

}  // namespace quorate::op::controllers::task
