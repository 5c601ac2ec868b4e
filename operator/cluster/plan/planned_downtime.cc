#include "operator/cluster/plan/planned_downtime.h"

#include <algorithm>

#include "foundation/base/strings.h"
#include "operator/api/cluster_identity.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/bootstrap.h"

namespace quorate::op::plan {
namespace {

bool ShowsFailure(const View& view, const MemberView& member) {
  // Its PVC may not have been restored yet.
  if (api::AwaitsAdoption(view.desired().cluster)) return false;
  if (member.doomed || member.rejection || !FailureEvidence(view, member).empty()) return true;
  const PodFacts* pod = member.pod();
  if (pod == nullptr || member.healthy) return false;
  if (pod->ready && RefusesCredentials(*member.slot)) return true;
  if (pod->node_silent_since) return true;
  if (pod->terminating) return false;
  if (pod->phase == PodPhase::kPending && !member.starting && !pod->starts_new) return true;
  return !pod->problem.empty() || (pod->last_exit && !pod->ready && member.server() == nullptr);
}

// The members of a hibernated cluster have been down for a long time when it wakes, so downtime
// counts only from the start of the operation.
bool HasBeenDownTooLong(const View& view, const MemberView& member,
                        const api::OperationStatus& operation) {
  const auto since = member.healthy ? member.pod()->ready_changed : member.unhealthy_since;
  const auto begin = std::max(since, operation.start_time);
  return begin && view.now() - *begin >= kPlannedDowntimeMax;
}

// Whether the member was up, or was reported as failed, since its pod was created.
bool HadStarted(const View& view, const MemberView& member) {
  if (member.pod() == nullptr || member.pod()->terminating) return false;
  const auto& before = MemoryOf(view.desired()).members;
  const auto summary = std::ranges::find(before, member.name, &api::MemberSummary::name);
  return summary != before.end() &&
         (summary->ready || summary->phase == api::MemberPhase::kUnhealthy);
}

bool IsRestartedBy(const View& view, const api::OperationStatus& operation,
                   const MemberView& member) {
  // A healthy member is only waiting for its readiness probe.
  if (member.healthy || member.name == operation.member || &member == Sealing(view)) {
    return true;
  }
  switch (operation.type) {
    case api::OperationType::kRestore:
      return view.desired().history.order || !HadStarted(view, member);
    case api::OperationType::kAdopt:
    case api::OperationType::kWake:
      return !HadStarted(view, member);
    default:
      return false;
  }
}

// The operation that an earlier plan or a task has started.
std::optional<api::OperationStatus> StartedOperation(const View& view) {
  using api::OperationType;
  const Memory memory = MemoryOf(view.desired());
  const auto start = [&](OperationType type) {
    if (memory.operation && memory.operation->type == type) return *memory.operation;
    return api::OperationStatus{.type = type, .start_time = view.now()};
  };
  if (api::AwaitsAdoption(view.desired().cluster)) return start(OperationType::kAdopt);
  if (WasHibernating(view)) return start(OperationType::kWake);
  const auto member = DisruptedByTask(view);
  if (!member) return memory.operation;
  api::OperationStatus operation =
      start(view.observed().member_task->spec.restart ? OperationType::kRestart
                                                      : OperationType::kReplace);
  operation.member = *member;
  return operation;
}

}  // namespace

std::optional<std::string> DisruptedByTask(const View& view) {
  if (!view.observed().member_task) return std::nullopt;
  for (const api::TaskStep& step : view.observed().member_task->status.steps) {
    if (step.outcome == api::TaskOutcome::kRunning) return step.member;
    const auto member = std::ranges::find(view.members(), step.member, &MemberView::name);
    if (step.outcome != api::TaskOutcome::kPending || member == view.members().end()) continue;
    const auto is_deleted = [&](const auto* object) {
      return object != nullptr && object->uid == step.uid && object->terminating;
    };
    if (is_deleted(member->pod()) || is_deleted(member->volume())) return step.member;
  }
  return std::nullopt;
}

bool WasHibernating(const View& view) {
  const Memory memory = MemoryOf(view.desired());
  return (memory.operation && memory.operation->type == api::OperationType::kHibernate) ||
         std::ranges::any_of(memory.members, [](const auto& member) { return !member.phase; });
}

PlannedDowntime::PlannedDowntime(const View& view) {
  const auto operation = StartedOperation(view);
  if (!operation) return;
  if (view.spec().replicas == 0 || view.desired().deleted()) return;  // no member will restart
  if (LossOf(view)) return;  // nothing restarts until the user chooses
  type_ = operation->type;
  bool others_answer = true;
  bool any_down = false;
  for (const MemberView& member : view.members()) {
    if (!view.IsVoter(member) || member.slot == nullptr) continue;
    if (member.healthy && member.doomed && member.name == operation->member &&
        operation->type == api::OperationType::kReplace) {
      replaced_ = member.name;
    }
    if (IsReady(member) || (member.healthy && member.leaving)) continue;
    if (IsRestartedBy(view, *operation, member) && !ShowsFailure(view, member) &&
        !HasBeenDownTooLong(view, member, *operation)) {
      members_.push_back(member.name);
      any_down = any_down || !member.healthy;
    } else if (member.server() == nullptr) {
      others_answer = false;
    }
  }
  explains_outage_ = !view.HasQuorum() && any_down && others_answer;
}

bool PlannedDowntime::Explains(const MemberView& member) const {
  if (member.slot == nullptr) return false;
  if (member.name == replaced_ || std::ranges::count(members_, member.name) > 0) return true;
  return explains_outage_ && member.server() != nullptr && !member.doomed;
}

Plan PlannedDowntime::Mark(Plan plan) const {
  const bool is_covered =
      plan.member.empty() ? explains_outage_ : std::ranges::count(members_, plan.member) > 0;
  if (!is_covered || plan.NeedsUser()) return plan;
  plan.is_intended = true;
  if (plan.step()) return plan;
  const bool one = members_.size() == 1;
  plan.reason = strings::Join(members_, ", ") + (one ? " is restarting" : " are restarting");
  plan.waiting_for = one ? "it to be ready" : "them to be ready";
  return plan;
}

}  // namespace quorate::op::plan
