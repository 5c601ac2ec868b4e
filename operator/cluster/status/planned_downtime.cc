#include "operator/cluster/status/planned_downtime.h"

#include <algorithm>

#include "operator/api/cluster_identity.h"
#include "operator/cluster/plan/choices.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/status/member_status.h"

namespace quorate::op::status {
namespace {

bool ShowsFailure(const plan::View& view, const plan::MemberView& member) {
  // Its PVC may not have been restored yet.
  if (api::AwaitsAdoption(view.desired().cluster)) return false;
  if (member.doomed || member.rejection || !plan::FailureEvidence(view, member).empty())
    return true;
  const plan::PodFacts* pod = member.pod();
  if (pod == nullptr || member.healthy) return false;
  if (pod->node_silent_since) return true;
  if (pod->terminating) return false;
  if (pod->phase == plan::PodPhase::kPending && !member.starting && !pod->starts_new) return true;
  return !pod->problem.empty() || (pod->last_exit && !pod->ready && member.server() == nullptr);
}

// The members of a hibernated cluster have been down for a long time when it wakes, so downtime
// counts only from the start of the operation.
bool IsOverdue(const plan::View& view, const plan::MemberView& member,
               const api::OperationStatus& operation) {
  const auto since = member.healthy ? member.pod()->ready_changed : member.unhealthy_since;
  const auto begin = std::max(since, operation.start_time);
  return begin && view.now() - *begin >= kPlannedDowntimeMax;
}

// Whether the member was up, or was reported as failed, since its pod was created.
bool HadStarted(const plan::View& view, const plan::MemberView& member) {
  if (member.pod() == nullptr || member.pod()->terminating) return false;
  const auto& before = view.desired().cluster.status.members;
  const auto summary = std::ranges::find(before, member.name, &api::MemberSummary::name);
  return summary != before.end() &&
         (summary->ready || summary->phase == api::MemberPhase::kUnhealthy);
}

bool IsRestartedBy(const plan::View& view, const plan::Plan& plan,
                   const api::OperationStatus& operation, const plan::MemberView& member) {
  // A healthy member is only waiting for its readiness probe.
  if (member.healthy || member.name == operation.member || &member == plan::Sealing(view)) {
    return true;
  }
  switch (operation.type) {
    case api::OperationType::kRestore:
      return plan.operation == api::Operation::kRestore || !HadStarted(view, member);
    case api::OperationType::kAdopt:
    case api::OperationType::kWake:
      return !HadStarted(view, member);
    default:
      return false;
  }
}

}  // namespace

PlannedDowntime::PlannedDowntime(const plan::View& view, const plan::Plan& plan,
                                 const std::optional<CurrentOperation>& operation) {
  if (!operation || !operation->running) return;
  if (view.spec().replicas == 0 || view.desired().deleted()) return;  // no member will restart
  if (plan.NeedsUser() && plan::LossOf(view)) return;  // nothing restarts until the user chooses
  bool others_answer = true;
  bool any_down = false;
  for (const plan::MemberView& member : view.members()) {
    if (!view.IsVoter(member) || member.slot == nullptr) continue;
    if (member.healthy && member.doomed && member.name == operation->status.member &&
        operation->status.type == api::OperationType::kReplace) {
      replaced_ = member.name;
    }
    if (IsReady(member) || (member.healthy && member.leaving)) continue;
    if (IsRestartedBy(view, plan, operation->status, member) && !ShowsFailure(view, member) &&
        !IsOverdue(view, member, operation->status)) {
      members_.push_back(member.name);
      any_down = any_down || !member.healthy;
    } else if (member.server() == nullptr) {
      others_answer = false;
    }
  }
  explains_outage_ = !view.HasQuorum() && any_down && others_answer;
}

bool PlannedDowntime::Explains(const plan::MemberView& member) const {
  if (member.slot == nullptr) return false;
  if (member.name == replaced_ || std::ranges::count(members_, member.name) > 0) return true;
  return explains_outage_ && member.server() != nullptr && !member.doomed;
}

}  // namespace quorate::op::status
