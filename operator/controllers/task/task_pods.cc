// Tasks that disrupt a member, temporarily (restart) or permanently (replace).
#include <algorithm>

#include "operator/api/cluster_identity.h"
#include "operator/api/names.h"
#include "operator/cluster/observe/facts.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/task/task_gate.h"
#include "operator/controllers/task/task_handler.h"
#include "operator/kube/eviction.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers::task {
namespace {

using api::TaskOutcome;
namespace resources = kube::resources;

TaskResult AwaitAdmission(const TaskContext& context, const std::string& member) {
  return TaskResult::Wait(
      member + " is next; the operator is checking the maintenance windows and the fleet of " +
      context.ClusterName());
}

// --- restart ---

Result<std::vector<TaskPod>> PodsOf(const TaskContext& context) {
  const auto objects =
      TRY(context.live.List(resources::kPods, context.cluster.meta.namespace_name,
                            api::MemberSelector(api::IdentityOf(context.cluster))));
  std::vector<TaskPod> pods;
  for (const kube::ObjectPtr& object : objects) {
    const plan::PodFacts facts = observe::PodFactsOf(*object);
    const bool ready = facts.ready && !facts.terminating;
    pods.push_back({facts.name, facts.uid, ready, ready ? facts.ready_changed : std::nullopt});
  }
  return pods;
}

Result<TaskResult> PlanRestart(const TaskContext& context, api::TaskStatus& status) {
  if (const std::string blocker = DisruptionBlocker(context.cluster); !blocker.empty()) {
    return TaskResult::Wait(blocker);
  }
  // With two voters, the PodDisruptionBudget requires both.
  if (context.cluster.status.voters == 2 && context.cluster.spec.disruption.pdb) {
    return TaskResult::Failed(context.ClusterName() +
                              " has two members and loses quorum while one restarts, so its "
                              "PodDisruptionBudget forbids that. Set spec.replicas to 3 first");
  }
  const std::vector<TaskPod> pods = TRY(PodsOf(context));
  std::vector<std::string> names = context.spec().restart->members;
  if (names.empty()) {
    for (const TaskPod& pod : pods) names.push_back(pod.name);
  }
  for (const std::string& name : names) {
    const auto pod = std::ranges::find(pods, name, &TaskPod::name);
    if (pod == pods.end()) {
      if (IsOnRecord(context.cluster, name))
        return TaskResult::Wait("the pod of " + name + " is missing");
      return TaskResult::Failed(
          context.ClusterName() + " has no member " + name +
          "; kubectl describe lists its members. Create a task with the correct names");
    }
    const bool is_new =
        std::ranges::find(status.steps, name, &api::TaskStep::member) == status.steps.end();
    if (is_new) status.steps.push_back({name, TaskOutcome::kPending, "", pod->uid});
  }
  status.plan = Listed(names) +
                (names.size() == 1 ? " will be restarted" : " will be restarted one at a time");
  const std::string& leader = context.cluster.status.leader;
  if (pods.size() > 1 && std::ranges::find(names, leader) != names.end()) {
    status.plan += "; " + leader + " is the leader, so it goes last, after a leadership transfer";
  }
  if (context.cluster.status.updated_replicas < context.cluster.status.replicas) {
    status.plan += "; members keep their current spec, so the pending update is not applied";
  }
  return TaskResult::Again(status.plan);
}

// The PodDisruptionBudget of a single member blocks evictions until the member has moved. It would
// block this task forever, so the pod is deleted instead, unless its data would be lost with it.
Status DeleteOnlyMemberPod(const TaskContext& context, const api::TaskStep& step) {
  const std::string& ns = context.cluster.meta.namespace_name;
  const auto claim = TRY(kube::FindObject(context.live, resources::kPersistentVolumeClaims,
                                          {ns, api::VolumeName(step.member)}));
  if (!claim || kube::IsDeleting(*claim)) {
    return Error{
        Code::kFailedPrecondition,
        "the PVC of " + step.member + " is being deleted, and its data would be lost with its pod"};
  }
  kube::DeleteOptions options;
  options.uid = step.uid;
  return context.live.Delete(resources::kPods, {ns, step.member}, options);
}

Result<TaskResult> EvictMember(const TaskContext& context, api::TaskStep& step) {
  const kube::ObjectRef pod{context.cluster.meta.namespace_name, step.member};
  const Status evicted = context.cluster.status.voters == 1
                             ? DeleteOnlyMemberPod(context, step)
                             : kube::Evict(context.live, pod, step.uid);
  // NotFound and Conflict mean that the pod is gone or was recreated, which the next call detects.
  if (!evicted.ok() && !kube::IsNotFound(evicted.error()) && !kube::IsConflict(evicted.error())) {
    if (kube::ReasonOf(evicted.error()) != kube::Reason::kTooManyRequests) return evicted.error();
    return TaskResult::Wait(step.member +
                            " is next; the PodDisruptionBudget does not allow its eviction yet: " +
                            evicted.error().message);
  }
  step.outcome = TaskOutcome::kRunning;
  step.message = "its pod is restarting";
  return TaskResult::Wait(step.member + " is restarting");
}

Result<TaskResult> ActRestart(const TaskContext& context, api::TaskStatus& status) {
  const std::vector<TaskPod> pods = TRY(PodsOf(context));
  const std::string blocker = DisruptionBlocker(context.cluster);
  // While the only member restarts, no member can be queried. If the cluster is ready without a
  // pod, the member list shows whether its member was removed.
  for (const api::TaskStep& step : status.steps) {
    const auto pod = std::ranges::find(pods, step.member, &TaskPod::name);
    const bool down = pod == pods.end() ? !blocker.empty() : !pod->ready;
    if (step.outcome == TaskOutcome::kRunning && down) {
      return TaskResult::Wait(step.member + " is restarting");
    }
  }
  const TaskMembers members = TRY(AskMembers(context));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const RestartChoice choice = ChooseRestart(status.steps, pods, members.all, blocker, context.now);
  const bool disrupts =
      choice.move == RestartMove::kMoveLeader || choice.move == RestartMove::kEvict;
  if (disrupts && !IsAdmitted(context.task, context.cluster))
    return AwaitAdmission(context, choice.member);
  switch (choice.move) {
    case RestartMove::kWait:
      return TaskResult::Wait(choice.why);
    case RestartMove::kDone:
      return TaskResult::Done(Summarize(status.steps, "restarted"));
    case RestartMove::kMoveLeader: {
      const TaskMember& next = *NextLeaderOf(members.all);
      TRY(members.etcd->MoveLeader(LeaderOf(members.all)->endpoint, next.id));
      return TaskResult::Again(next.name + " takes over leadership from " + choice.member +
                               ", which is next");
    }
    case RestartMove::kEvict:
      break;
  }
  return EvictMember(context,
                     *std::ranges::find(status.steps, choice.member, &api::TaskStep::member));
}

// --- replace ---

// Returns why the operator would not replace the member after its PVC is deleted, or "" if it
// would.
std::string WhyNoReplacement(const TaskContext& context) {
  const api::RepairSpec& repair = context.cluster.spec.repair;
  if (repair.policy != api::Automation::kAuto) {
    return "the operator does not replace members while spec.repair.policy of " +
           context.ClusterName() + " is " + std::string(api::Word(repair.policy)) +
           "; set it to Auto first";
  }
  if (repair.max_replacements_per_hour < 1) {
    return "spec.repair.maxReplacementsPerHour of " + context.ClusterName() +
           " allows no replacement; raise it first";
  }
  return "";
}

// The slot of a replaced member is kept for a while.
bool HasLeft(const api::MemberSummary& member) {
  return member.phase == api::MemberPhase::kGone;
}

// Returns why the member's data cannot be discarded yet, or "". The member itself may be unhealthy.
std::string ReplacementBlocker(const TaskContext& context, const std::string& name) {
  const api::ClusterStatus& status = context.cluster.status;
  if (context.cluster.spec.paused)
    return context.ClusterName() + " is paused; set spec.paused to false";
  for (const api::MemberSummary& other : status.members) {
    if (other.name == name || other.ready || HasLeft(other)) continue;
    return "waiting for " + other.name + " to be ready";
  }
  const bool is_about_it = status.plan.member == name && !status.plan.waiting_for.empty();
  if (status.plan.operation == api::Operation::kNone || is_about_it) return "";
  return "the operator is changing " + context.ClusterName() + ": " + status.plan.reason;
}

Result<TaskResult> PlanReplacement(const TaskContext& context, api::TaskStatus& status) {
  const std::string& name = context.spec().replace->member;
  const auto& all = context.cluster.status.members;
  if (all.empty()) return TaskResult::Wait("the operator has not observed the members yet");
  const auto member = std::ranges::find(all, name, &api::MemberSummary::name);
  if (member == all.end() || HasLeft(*member) || member->pvc_name.empty()) {
    return TaskResult::Failed(context.ClusterName() + " has no member " + name +
                              " with a volume; kubectl describe lists its members");
  }
  // Two failed calls can briefly look like a loss of quorum.
  if (!IsAvailable(context.cluster)) {
    return TaskResult::Wait(context.ClusterName() +
                            " has no quorum, which a replacement needs. Its status says: " +
                            context.cluster.status.message);
  }
  if (std::string why = WhyNoReplacement(context); !why.empty())
    return TaskResult::Failed(std::move(why));
  if (std::string first = ReplacementBlocker(context, name); !first.empty()) {
    return TaskResult::Wait(std::move(first));
  }
  const kube::ObjectRef ref{context.cluster.meta.namespace_name, member->pvc_name};
  const auto claim = TRY(kube::FindObject(context.live, resources::kPersistentVolumeClaims, ref));
  if (!claim || kube::Label(*claim, api::kLabelClusterUid) != api::IdentityOf(context.cluster)) {
    return TaskResult::Wait("the operator is already replacing " + name +
                            ", because its PVC no longer exists");
  }
  status.steps = {{name, TaskOutcome::kPending, "", kube::Uid(*claim)}};
  status.plan = "PVC " + member->pvc_name +
                " will be deleted; a new member will catch up, and then " + name +
                " will be removed";
  return TaskResult::Again(status.plan);
}

// Deletes the PVC. Kubernetes keeps it until the pod terminates, and the operator does not stop the
// pod before a new member has caught up.
Result<TaskResult> DeleteVolumeClaim(const TaskContext& context, api::TaskStep& step) {
  const std::string claim = api::VolumeName(step.member);
  if (!IsAvailable(context.cluster))
    return TaskResult::Wait("waiting for the cluster to have quorum");
  if (std::string first = ReplacementBlocker(context, step.member); !first.empty()) {
    return TaskResult::Wait(std::move(first));
  }
  if (!IsAdmitted(context.task, context.cluster)) return AwaitAdmission(context, step.member);
  const kube::ObjectRef ref{context.cluster.meta.namespace_name, claim};
  kube::DeleteOptions options;
  options.uid = step.uid;
  const Status gone = context.live.Delete(resources::kPersistentVolumeClaims, ref, options);
  if (!gone.ok() && !kube::IsNotFound(gone.error())) {
    if (!kube::IsConflict(gone.error())) return gone.error();
    // Another PVC has the name by now, or the API server only asks for a retry.
    const auto left = TRY(kube::FindObject(context.live, resources::kPersistentVolumeClaims, ref));
    if (left && kube::Uid(*left) == step.uid && !kube::IsDeleting(*left)) return gone.error();
  }
  step.outcome = TaskOutcome::kRunning;
  step.message = "its PVC is deleted";
  return TaskResult::Wait("a new member is replacing " + step.member);
}

// A member that had not joined yet keeps its name, and restarts on a new volume.
Result<bool> HasNewVolume(const TaskContext& context, const api::TaskStep& step) {
  const auto claim =
      TRY(kube::FindObject(context.live, resources::kPersistentVolumeClaims,
                           {context.cluster.meta.namespace_name, api::VolumeName(step.member)}));
  return claim && kube::Uid(*claim) != step.uid;
}

Result<TaskResult> ActReplacement(const TaskContext& context, api::TaskStatus& status) {
  api::TaskStep& step = status.steps.front();
  if (step.outcome == TaskOutcome::kPending) return DeleteVolumeClaim(context, step);
  const auto& members = context.cluster.status.members;
  const auto old = std::ranges::find(members, step.member, &api::MemberSummary::name);
  if (old != members.end() && !HasLeft(*old)) {
    if (old->ready && TRY(HasNewVolume(context, step))) {
      step.outcome = TaskOutcome::kDone;
      step.message = "has a new volume";
      return TaskResult::Done(step.member +
                              " had not joined yet, and has now joined with a new volume");
    }
    const std::string& cluster_message = context.cluster.status.message;
    return TaskResult::Wait("a new member is replacing " + step.member +
                            (cluster_message.empty() ? "" : ": " + cluster_message));
  }
  if (const std::string blocker = DisruptionBlocker(context.cluster); !blocker.empty()) {
    return TaskResult::Wait(step.member + " was removed; " + blocker);
  }
  std::string successor = "a new member";
  for (const api::EtcdMember& slot : TRY(ListObjects<api::EtcdMember>(
           context.live, resources::kEtcdMembers, context.cluster.meta.namespace_name))) {
    if (slot.spec.replaces == step.member && !slot.spec.leave) successor = slot.meta.name;
  }
  step.outcome = TaskOutcome::kDone;
  step.message = "was removed";
  return TaskResult::Done(successor + " has replaced " + step.member);
}

}  // namespace

const TaskHandler kRestartHandler{PlanRestart, ActRestart};
const TaskHandler kReplaceHandler{PlanReplacement, ActReplacement};

}  // namespace quorate::op::controllers::task
