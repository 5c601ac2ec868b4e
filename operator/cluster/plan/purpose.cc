#include "operator/cluster/plan/purpose.h"

#include <algorithm>

#include "operator/cluster/plan/planned_downtime.h"
#include "operator/cluster/plan/rules/recovery.h"

namespace quorate::op::plan {

using api::Operation;

namespace {

std::string DescribeRemoval(const std::string& member, const std::string& why) {
  return "Replacing " + member + ": removing it, because " + why;
}

std::string DescribeArrival(const View& view, const MemberView& added) {
  const std::string& name = added.slot->object.spec.replaces;
  const bool old_runs = std::ranges::count(view.members(), &added, &MemberView::successor) > 0;
  return "Replacing " + name + ": " +
         (added.listed ? added.name + " is copying the data" : "starting " + added.name) +
         (old_runs ? "; do not delete pod " + name + " until it is replaced" : "");
}

std::optional<std::string> DescribeReplacement(const View& view, const Plan& plan) {
  if (const auto* mark = plan.step() ? std::get_if<MarkLeaving>(plan.step()) : nullptr) {
    if (mark->reason != api::SlotReason::kReplace) return std::nullopt;
    return DescribeRemoval(mark->slot, mark->message);
  }
  std::optional<std::string> arrival;
  std::optional<std::string> vacancy;
  for (const MemberView& member : view.members()) {
    if (IsNewReplacement(member)) arrival = DescribeArrival(view, member);
    if (!member.leaving) continue;
    const api::LeaveSpec& leave = *member.slot->object.spec.leave;
    if (leave.reason != api::SlotReason::kReplace) continue;
    if (member.listed) return DescribeRemoval(member.name, leave.message);
    const bool is_vacant = view.active() < view.spec().replicas && !IsReplaced(view, member);
    if (is_vacant || (member.pod() && !member.pod()->node_silent_since) ||
        (member.volume() && plan.member == member.name && plan.operation == Operation::kReplace))
      vacancy = DescribeRemoval(member.name, leave.message);
  }
  return arrival ? arrival : vacancy;
}

bool HasTrouble(const MemberView& member) {
  const PodFacts* pod = member.pod();
  return !member.leaving &&
         ((member.volume() && !member.volume()->problem.empty()) ||
          (pod && !pod->ready && !pod->terminating && (!pod->problem.empty() || pod->last_exit)));
}

// A wait is routine if a member only has to start, stop or catch up, and not for long.
bool IsRoutine(const View& view, const Plan& plan) {
  constexpr auto kRoutineWaitMax = std::chrono::seconds(30);
  if (plan.NeedsUser() || plan.wait_reason || view.now() - plan.since >= kRoutineWaitMax)
    return false;
  // etcd refuses these for a few seconds after the last membership change.
  if (const Step* step = plan.step()) {
    return std::holds_alternative<MemberAdd>(*step) ||
           std::holds_alternative<MemberPromote>(*step) ||
           std::holds_alternative<MemberRemove>(*step);
  }
  if (plan.member.empty() && plan.operation != Operation::kScaleUp && !IsRepair(plan)) return false;
  return (plan.operation == Operation::kRoll || !std::ranges::all_of(view.members(), IsReady)) &&
         std::ranges::none_of(view.members(), HasTrouble);
}

}  // namespace

bool IsRepair(const Plan& plan) {
  switch (plan.operation) {
    case Operation::kReplace:
    case Operation::kRecreate:
    case Operation::kBlocked:
    case Operation::kRecover:
    case Operation::kMakeRoom:
      return true;
    default:
      return false;
  }
}

bool IsReplaced(const View& view, const MemberView& gone) {
  return std::ranges::any_of(view.observed().slots, [&](const Slot& slot) {
    const api::MemberSpec& spec = slot.object.spec;
    const bool has_given_up = spec.leave && spec.leave->reason == api::SlotReason::kStuck;
    return spec.replaces == gone.name && !has_given_up;
  });
}

bool IsNewReplacement(const MemberView& member) {
  constexpr auto kFirstStatusWithin = std::chrono::seconds(30);
  if (member.slot == nullptr || member.leaving) return false;
  const api::EtcdMember& slot = member.slot->object;
  if (slot.spec.reason != api::SlotReason::kReplace) return false;
  if (!member.voter()) return member.learner() || !member.joined;
  if (!member.healthy) return false;
  if (member.pod()->role == "learner") return true;
  const auto ready = std::ranges::find(slot.status.conditions, "Ready", &api::Condition::type);
  return !member.pod()->ready && !slot.status.ready && ready != slot.status.conditions.end() &&
         ready->last_transition < slot.meta.created.value_or(Time()) + kFirstStatusWithin;
}

void StatePurpose(const View& view, Plan& plan) {
  plan.is_routine = IsRoutine(view, plan);
  if (plan.operation == Operation::kReplace &&
      PlannedDowntime(view).type() == api::OperationType::kReplace)
    plan.is_intended = true;
  // Labels, the PodDisruptionBudget and the wait for readiness belong to no operation of their own.
  const bool may_serve =
      plan.operation == Operation::kReplace || plan.operation == Operation::kNone;
  // The removal of the leader causes an election.
  const bool is_electing = plan.operation == Operation::kBlocked && IsElectingLeader(view);
  if (((may_serve && view.HasQuorum()) || is_electing) && !plan.NeedsUser())
    plan.replacement = DescribeReplacement(view, plan);
}

}  // namespace quorate::op::plan
