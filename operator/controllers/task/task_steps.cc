#include "operator/controllers/task/task_steps.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <string_view>
#include <tuple>

#include "operator/cluster/status/conditions.h"

namespace quorate::op::controllers::task {
namespace {

// Between a ready pod and the next restart.
constexpr auto kMemberSettles = std::chrono::seconds(10);
constexpr std::string_view kSkipped = "skipped, because it is not a responding voter";

// Whether the task must be the only one that works on its cluster.
bool IsExclusive(const api::EtcdTask& task) {
  const api::TaskSpec& spec = task.spec;
  return !spec.dry_run && !spec.compact && !spec.recover_quorum && !spec.undo_recovery;
}

// Running tasks come first, then the oldest.
auto QueuePosition(const api::EtcdTask& task) {
  return std::tuple(task.status.phase != api::TaskPhase::kRunning,
                    task.meta.created.value_or(api::Time::max()), task.meta.name);
}

const TaskPod* FindPod(const std::vector<TaskPod>& pods, const std::string& name) {
  const auto found = std::ranges::find(pods, name, &TaskPod::name);
  return found == pods.end() ? nullptr : &*found;
}

// When the pod that became ready last has been ready for long enough.
std::optional<api::Time> SettlesAt(const std::vector<TaskPod>& pods) {
  std::optional<api::Time> latest;
  for (const TaskPod& pod : pods) {
    if (pod.ready_since && (!latest || *pod.ready_since > *latest)) latest = pod.ready_since;
  }
  if (latest) *latest += kMemberSettles;
  return latest;
}

// Records which members have restarted. Returns the first one that has lost its old pod and is not
// serving yet, or "".
std::string NoteRestarts(std::vector<api::TaskStep>& steps, const std::vector<TaskPod>& pods,
                         const std::vector<TaskMember>& members) {
  std::string away;
  for (api::TaskStep& step : steps) {
    if (step.outcome == api::TaskOutcome::kDone) continue;
    const TaskPod* pod = FindPod(pods, step.member);
    const bool is_old = pod != nullptr && pod->uid == step.uid;
    if (is_old && pod->ready) continue;
    const TaskMember* member = FindMember(members, step.member);
    if (pod == nullptr && member == nullptr) {  // removed by a scale-down or a replacement
      Skip(step);
      continue;
    }
    const bool serves = pod != nullptr && pod->ready && member != nullptr && member->healthy;
    step.outcome = serves ? api::TaskOutcome::kDone : api::TaskOutcome::kRunning;
    step.message = serves ? "has a new pod and is serving" : "its pod is restarting";
    if (!serves && away.empty()) away = step.member;
  }
  return away;
}

}  // namespace

bool IsFinished(const api::EtcdTask& task) {
  return task.status.phase == api::TaskPhase::kSucceeded ||
         task.status.phase == api::TaskPhase::kFailed;
}

model::Approval ApprovalOfTask(const api::EtcdTask& task) {
  return {.id = task.spec.cluster_ref.name};
}

bool IsApproved(const api::EtcdTask& task) {
  if (task.spec.approval != api::TaskApproval::kRequired || task.spec.dry_run) return true;
  return ApprovalOfTask(task).IsGiven(task.meta);
}

std::string TaskBefore(const api::EtcdTask& task, const std::vector<api::EtcdTask>& all) {
  if (!IsExclusive(task)) return "";
  const api::EtcdTask* first = &task;
  for (const api::EtcdTask& other : all) {
    if (other.meta.name == task.meta.name || other.meta.deleted || IsFinished(other)) continue;
    if (other.spec.cluster_ref != task.spec.cluster_ref || !IsExclusive(other)) continue;
    if (!IsApproved(other)) continue;
    if (QueuePosition(other) < QueuePosition(*first)) first = &other;
  }
  return first == &task ? "" : first->meta.name;
}

api::Time DeadlineOf(const api::EtcdTask& task) {
  api::Duration patience = task.spec.deadline;
  if (task.spec.compact && task.spec.compact->keep) patience += *task.spec.compact->keep;
  return *task.status.start_time + std::chrono::ceil<std::chrono::seconds>(patience);
}

bool IsAvailable(const api::EtcdCluster& cluster) {
  return status::IsTrue(cluster.status.conditions, "Available");
}

bool IsOnRecord(const api::EtcdCluster& cluster, const std::string& member) {
  return std::ranges::any_of(cluster.status.members, [&](const api::MemberSummary& one) {
    return one.name == member && one.phase != api::MemberPhase::kGone;
  });
}

std::string DisruptionBlocker(const api::EtcdCluster& cluster) {
  const std::string name = "EtcdCluster " + cluster.meta.name;
  if (cluster.spec.paused) return name + " is paused; the task continues when spec.paused is false";
  if (cluster.spec.replicas == 0) return name + " is hibernated; raise spec.replicas";
  const auto* ready = status::FindCondition(cluster.status.conditions, "Ready");
  if (cluster.status.observed_generation != cluster.meta.generation || ready == nullptr) {
    return "the operator has not observed the current spec of " + name + " yet";
  }
  if (ready->status != api::ConditionStatus::kTrue) {
    return name + " is not ready: " + ready->message;
  }
  if (cluster.status.plan.operation != api::Operation::kNone) {
    return "the operator is changing " + name + ": " + cluster.status.plan.reason;
  }
  return "";
}

std::string UnreachableVoters(const std::vector<TaskMember>& members) {
  std::vector<std::string> names;
  for (const TaskMember& member : members) {
    if (!member.learner && !member.healthy) names.push_back(member.name);
  }
  return Listed(names);
}

std::string Listed(const std::vector<std::string>& names) {
  std::string text;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (i > 0) text += i + 1 == names.size() ? " and " : ", ";
    text += names[i];
  }
  return text;
}

const TaskMember* FindMember(const std::vector<TaskMember>& members, const std::string& name) {
  const auto found = std::ranges::find(members, name, &TaskMember::name);
  return found == members.end() ? nullptr : &*found;
}

const TaskMember* LeaderOf(const std::vector<TaskMember>& members) {
  const auto found = std::ranges::find(members, true, &TaskMember::leads);
  return found == members.end() ? nullptr : &*found;
}

const TaskMember* NextLeaderOf(const std::vector<TaskMember>& members) {
  const TaskMember* best = nullptr;
  for (const TaskMember& member : members) {
    if (member.learner || !member.healthy || member.leads) continue;
    if (best == nullptr || member.applied > best->applied) best = &member;
  }
  return best;
}

api::TaskStep* NextStep(std::vector<api::TaskStep>& steps, const std::vector<TaskMember>& members) {
  api::TaskStep* last = nullptr;
  for (api::TaskStep& step : steps) {
    if (step.outcome == api::TaskOutcome::kDone) continue;
    const TaskMember* member = FindMember(members, step.member);
    if (member == nullptr || !member->leads) return &step;
    last = &step;
  }
  return last;
}

void Skip(api::TaskStep& step) {
  step.outcome = api::TaskOutcome::kDone;
  step.message = kSkipped;
}

std::string Summarize(const std::vector<api::TaskStep>& steps, const std::string& participle) {
  const auto skipped = std::ranges::count(steps, kSkipped, &api::TaskStep::message);
  const auto handled = std::ssize(steps) - skipped;
  return std::to_string(handled) + (handled == 1 ? " member was " : " members were ") + participle +
         (skipped == 0 ? "" : ", " + std::to_string(skipped) + " skipped");
}

RestartChoice ChooseRestart(std::vector<api::TaskStep>& steps, const std::vector<TaskPod>& pods,
                            const std::vector<TaskMember>& members, const std::string& blocker,
                            api::Time now) {
  const auto wait = [](std::string why) {
    return RestartChoice{RestartMove::kWait, "", std::move(why)};
  };
  if (const std::string away = NoteRestarts(steps, pods, members); !away.empty()) {
    return wait(away + " is restarting");
  }
  const api::TaskStep* next = NextStep(steps, members);
  if (next == nullptr) return {RestartMove::kDone, "", ""};
  const std::string before = next->member + " is next; ";
  if (!blocker.empty()) return wait(before + blocker);
  if (const std::string unreachable = UnreachableVoters(members); !unreachable.empty()) {
    return wait(before + "waiting for " + unreachable + " to respond");
  }
  if (const auto settles = SettlesAt(pods); settles && *settles > now) {
    return wait(before + "waiting for the previous member to stay ready until " +
                api::FormatTime(*settles));
  }
  const TaskMember* member = FindMember(members, next->member);
  if (member != nullptr && member->leads && NextLeaderOf(members) != nullptr) {
    return {RestartMove::kMoveLeader, next->member, ""};
  }
  return {RestartMove::kEvict, next->member, ""};
}

std::optional<std::vector<std::string>> Differing(const std::vector<MemberHash>& hashes) {
  std::map<std::uint32_t, std::size_t> counts;
  for (const MemberHash& one : hashes) {
    if (one.compacted != hashes.front().compacted) return std::nullopt;
    ++counts[one.hash];
  }
  std::vector<std::string> names;
  for (const MemberHash& one : hashes) {
    if (counts[one.hash] * 2 <= hashes.size()) names.push_back(one.name);
  }
  return names;
}

bool MayLeave(const TaskMember& member, const std::vector<TaskMember>& members) {
  if (member.learner) return true;
  std::size_t others = 0;
  std::size_t healthy = 0;
  for (const TaskMember& other : members) {
    if (other.learner || other.id == member.id) continue;
    ++others;
    if (other.healthy) ++healthy;
  }
  return others > 0 && healthy > others / 2;
}

}  // namespace quorate::op::controllers::task
