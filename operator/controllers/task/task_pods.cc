// Tasks that take a member away: for a moment (restart), or for good (replace).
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

TaskResult AwaitAdmission(const TaskContext& scene, const std::string& member) {
  return TaskResult::Wait(
      member + " is next; the operator checks the maintenance windows and the fleet of " +
      scene.ClusterName());
}

// --- restart ---

Result<std::vector<TaskPod>> PodsOf(const TaskContext& scene) {
  const auto objects = TRY(scene.live.List(resources::kPods, scene.cluster.meta.namespace_name,
                                           api::MemberSelector(api::IdentityOf(scene.cluster))));
  std::vector<TaskPod> pods;
  for (const kube::ObjectPtr& object : objects) {
    const plan::PodFacts facts = observe::PodFactsOf(*object);
    const bool ready = facts.ready && !facts.terminating;
    pods.push_back({facts.name, facts.uid, ready, ready ? facts.ready_changed : std::nullopt});
  }
  return pods;
}

Result<TaskResult> PlanRestart(const TaskContext& scene, api::TaskStatus& status) {
  if (const std::string unrest = DisruptionBlocker(scene.cluster); !unrest.empty()) {
    return TaskResult::Wait(unrest);
  }
  // The budget of two voters is two.
  if (scene.cluster.status.voters == 2 && scene.cluster.spec.disruption.pdb) {
    return TaskResult::Failed(
        scene.ClusterName() +
        " has two members and stops while one of them is away, so its disruption "
        "budget forbids that. Set spec.replicas to 3 first");
  }
  const std::vector<TaskPod> pods = TRY(PodsOf(scene));
  std::vector<std::string> names = scene.spec().restart->members;
  if (names.empty()) {
    for (const TaskPod& pod : pods) names.push_back(pod.name);
  }
  for (const std::string& name : names) {
    const auto pod = std::ranges::find(pods, name, &TaskPod::name);
    if (pod == pods.end()) {
      if (IsOnRecord(scene.cluster, name))
        return TaskResult::Wait("the pod of " + name + " is missing");
      return TaskResult::Failed(scene.ClusterName() + " has no member " + name +
                                "; kubectl describe lists them. Make a task with the right names");
    }
    const bool is_new =
        std::ranges::find(status.steps, name, &api::TaskStep::member) == status.steps.end();
    if (is_new) status.steps.push_back({name, TaskOutcome::kPending, "", pod->uid});
  }
  status.plan = Listed(names) + (names.size() == 1 ? " is restarted" : " are restarted one by one");
  const std::string& leader = scene.cluster.status.leader;
  if (pods.size() > 1 && std::ranges::find(names, leader) != names.end()) {
    status.plan += "; " + leader + " leads, so it goes last, after another member has taken over";
  }
  if (scene.cluster.status.updated_replicas < scene.cluster.status.replicas) {
    status.plan += "; members keep the spec that they run, so the pending update is not applied";
  }
  return TaskResult::Again(status.plan);
}

// The disruption budget of a single member holds drains until the member has moved. It would hold
// this task for ever, so the pod is deleted, unless its data would go with it.
Status EndOnlyMember(const TaskContext& scene, const api::TaskStep& step) {
  const std::string& ns = scene.cluster.meta.namespace_name;
  const auto claim = TRY(kube::FindObject(scene.live, resources::kPersistentVolumeClaims,
                                          {ns, api::VolumeName(step.member)}));
  if (!claim || kube::IsDeleting(*claim)) {
    return Error{Code::kFailedPrecondition,
                 "the volume claim of " + step.member +
                     " is being deleted, and its data would go with its pod"};
  }
  kube::DeleteOptions options;
  options.uid = step.uid;
  return scene.live.Delete(resources::kPods, {ns, step.member}, options);
}

Result<TaskResult> EvictMember(const TaskContext& scene, api::TaskStep& step) {
  const kube::ObjectRef pod{scene.cluster.meta.namespace_name, step.member};
  const Status evicted = scene.cluster.status.voters == 1 ? EndOnlyMember(scene, step)
                                                          : kube::Evict(scene.live, pod, step.uid);
  // Otherwise its pod is gone, or another one, and the next call finds that.
  if (!evicted.ok() && !kube::IsNotFound(evicted.error()) && !kube::IsConflict(evicted.error())) {
    if (kube::ReasonOf(evicted.error()) != kube::Reason::kTooManyRequests) return evicted.error();
    return TaskResult::Wait(
        step.member +
        " is next; its disruption budget does not allow that yet: " + evicted.error().message);
  }
  step.outcome = TaskOutcome::kRunning;
  step.message = "its pod starts anew";
  return TaskResult::Wait(step.member + " starts again");
}

Result<TaskResult> ActRestart(const TaskContext& scene, api::TaskStatus& status) {
  const std::vector<TaskPod> pods = TRY(PodsOf(scene));
  // While the only member restarts, there is nobody to ask.
  for (const api::TaskStep& step : status.steps) {
    const auto pod = std::ranges::find(pods, step.member, &TaskPod::name);
    if (step.outcome == TaskOutcome::kRunning && (pod == pods.end() || !pod->ready)) {
      return TaskResult::Wait(step.member + " starts again");
    }
  }
  const TaskMembers members = TRY(AskMembers(scene));
  if (!members.etcd) return TaskResult::Wait(members.obstacle);
  const RestartChoice choice =
      ChooseRestart(status.steps, pods, members.all, DisruptionBlocker(scene.cluster), scene.now);
  const bool disrupts =
      choice.move == RestartMove::kMoveLeader || choice.move == RestartMove::kEvict;
  if (disrupts && !IsAdmitted(scene.task, scene.cluster))
    return AwaitAdmission(scene, choice.member);
  switch (choice.move) {
    case RestartMove::kWait:
      return TaskResult::Wait(choice.why);
    case RestartMove::kDone:
      return TaskResult::Done(std::to_string(status.steps.size()) + (status.steps.size() == 1
                                                                         ? " member runs again"
                                                                         : " members run again"));
    case RestartMove::kMoveLeader: {
      const TaskMember& next = *NextLeaderOf(members.all);
      TRY(members.etcd->MoveLeader(LeaderOf(members.all)->endpoint, next.id));
      return TaskResult::Again(next.name + " takes over from " + choice.member + ", which is next");
    }
    case RestartMove::kEvict:
      break;
  }
  return EvictMember(scene,
                     *std::ranges::find(status.steps, choice.member, &api::TaskStep::member));
}

// --- replace ---

// Why the operator would not replace the member after its claim is deleted; "": it would.
std::string WhyNoReplacement(const TaskContext& scene) {
  const api::RepairSpec& repair = scene.cluster.spec.repair;
  if (repair.policy != api::Automation::kAuto) {
    return "the operator replaces no member while spec.repair.policy of " + scene.ClusterName() +
           " is " + std::string(api::Word(repair.policy)) + "; set it to Auto first";
  }
  if (repair.max_replacements_per_hour < 1) {
    return "spec.repair.maxReplacementsPerHour of " + scene.ClusterName() +
           " allows no replacement; raise it first";
  }
  return "";
}

// The slot of a replaced member stays on record for a while.
bool HasLeft(const api::MemberSummary& member) {
  return member.phase == api::MemberPhase::kGone;
}

// The obstacle to giving the member's data up; "": none. The member itself may be ill.
std::string BeforeReplacement(const TaskContext& scene, const std::string& name) {
  const api::ClusterStatus& status = scene.cluster.status;
  if (scene.cluster.spec.paused)
    return scene.ClusterName() + " is paused; set spec.paused to false";
  for (const api::MemberSummary& other : status.members) {
    if (other.name == name || other.ready || HasLeft(other)) continue;
    return "first " + other.name + " must be ready";
  }
  const bool is_about_it = status.plan.member == name && !status.plan.waiting_for.empty();
  if (status.plan.operation == api::Operation::kNone || is_about_it) return "";
  return "the operator changes " + scene.ClusterName() + ": " + status.plan.reason;
}

Result<TaskResult> PlanReplacement(const TaskContext& scene, api::TaskStatus& status) {
  const std::string& name = scene.spec().replace->member;
  const auto& all = scene.cluster.status.members;
  if (all.empty()) return TaskResult::Wait("the operator has not looked at the members yet");
  const auto member = std::ranges::find(all, name, &api::MemberSummary::name);
  if (member == all.end() || HasLeft(*member) || member->pvc_name.empty()) {
    return TaskResult::Failed(scene.ClusterName() + " has no member " + name +
                              " with a volume; kubectl describe lists its members");
  }
  // Two calls that failed look like a lost quorum for a moment.
  if (!IsAvailable(scene.cluster)) {
    return TaskResult::Wait(
        scene.ClusterName() +
        " has no quorum, and a replacement needs one. Its status says what helps: " +
        scene.cluster.status.message);
  }
  if (std::string why = WhyNoReplacement(scene); !why.empty())
    return TaskResult::Failed(std::move(why));
  if (std::string first = BeforeReplacement(scene, name); !first.empty()) {
    return TaskResult::Wait(std::move(first));
  }
  const kube::ObjectRef ref{scene.cluster.meta.namespace_name, member->pvc_name};
  const auto claim = TRY(kube::FindObject(scene.live, resources::kPersistentVolumeClaims, ref));
  if (!claim || kube::Label(*claim, api::kLabelClusterUid) != api::IdentityOf(scene.cluster)) {
    return TaskResult::Wait("the operator replaces " + name + " already: its volume claim is gone");
  }
  status.steps = {{name, TaskOutcome::kPending, "", kube::Uid(*claim)}};
  status.plan = "volume claim " + member->pvc_name +
                " is deleted; a fresh member gets all data, and " + name + " leaves";
  return TaskResult::Again(status.plan);
}

// Deletes the claim. Kubernetes keeps it until the pod ends, and the operator does not end the pod
// before a fresh member has all data.
Result<TaskResult> DeleteVolumeClaim(const TaskContext& scene, api::TaskStep& step) {
  const std::string claim = api::VolumeName(step.member);
  if (!IsAvailable(scene.cluster)) return TaskResult::Wait("a quorum must answer first");
  if (std::string first = BeforeReplacement(scene, step.member); !first.empty()) {
    return TaskResult::Wait(std::move(first));
  }
  if (!IsAdmitted(scene.task, scene.cluster)) return AwaitAdmission(scene, step.member);
  const kube::ObjectRef ref{scene.cluster.meta.namespace_name, claim};
  kube::DeleteOptions options;
  options.uid = step.uid;
  const Status gone = scene.live.Delete(resources::kPersistentVolumeClaims, ref, options);
  if (!gone.ok() && !kube::IsNotFound(gone.error())) {
    if (!kube::IsConflict(gone.error())) return gone.error();
    // Another claim has the name by now, or the API server only wants to be asked again.
    const auto left = TRY(kube::FindObject(scene.live, resources::kPersistentVolumeClaims, ref));
    if (left && kube::Uid(*left) == step.uid && !kube::IsDeleting(*left)) return gone.error();
  }
  step.outcome = TaskOutcome::kRunning;
  step.message = "its volume claim is deleted";
  return TaskResult::Wait("a fresh member takes the place of " + step.member);
}

// A member that had not joined yet keeps its name, and starts again on a new volume.
Result<bool> HasNewVolume(const TaskContext& scene, const api::TaskStep& step) {
  const auto claim =
      TRY(kube::FindObject(scene.live, resources::kPersistentVolumeClaims,
                           {scene.cluster.meta.namespace_name, api::VolumeName(step.member)}));
  return claim && kube::Uid(*claim) != step.uid;
}

Result<TaskResult> ActReplacement(const TaskContext& scene, api::TaskStatus& status) {
  api::TaskStep& step = status.steps.front();
  if (step.outcome == TaskOutcome::kPending) return DeleteVolumeClaim(scene, step);
  const auto& members = scene.cluster.status.members;
  const auto old = std::ranges::find(members, step.member, &api::MemberSummary::name);
  if (old != members.end() && !HasLeft(*old)) {
    if (old->ready && TRY(HasNewVolume(scene, step))) {
      step.outcome = TaskOutcome::kDone;
      step.message = "has a new volume";
      return TaskResult::Done(step.member +
                              " had not joined yet, and has joined with a new volume");
    }
    const std::string& news = scene.cluster.status.message;
    return TaskResult::Wait("a fresh member takes the place of " + step.member +
                            (news.empty() ? "" : ": " + news));
  }
  if (const std::string unrest = DisruptionBlocker(scene.cluster); !unrest.empty()) {
    return TaskResult::Wait(step.member + " has left; " + unrest);
  }
  std::string successor = "a fresh member";
  for (const api::EtcdMember& slot : TRY(ListObjects<api::EtcdMember>(
           scene.live, resources::kEtcdMembers, scene.cluster.meta.namespace_name))) {
    if (slot.spec.replaces == step.member) successor = slot.meta.name;
  }
  step.outcome = TaskOutcome::kDone;
  step.message = "has left";
  return TaskResult::Done(successor + " has taken the place of " + step.member);
}

}  // namespace

const TaskHandler kRestartHandler{PlanRestart, ActRestart};
const TaskHandler kReplaceHandler{PlanReplacement, ActReplacement};

}  // namespace quorate::op::controllers::task
