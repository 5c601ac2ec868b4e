#include "operator/cluster/status/attention.h"

#include <algorithm>
#include <chrono>

#include "operator/cluster/status/conditions.h"

namespace quorate::op::status {
namespace {

using api::Operation;
using api::WaitReason;

// A long operation is a series of shorter waits, between which the alert's period starts again.
constexpr std::chrono::minutes kWaitWithoutProgress{2};

// A transfer takes as long as the database is large, and a target of a move waits for its source.
constexpr std::chrono::hours kTransferTimeMax{2};

bool ReceivesData(const plan::MemberView& member) {
  const plan::PodFacts* pod = member.pod();
  return pod != nullptr && !member.leaving && (member.learner() || !pod->store_digest.empty()) &&
         pod->phase == plan::PodPhase::kRunning && !pod->terminating && !pod->node_silent_since &&
         pod->problem.empty() && !pod->last_exit;
}

bool IsTransferring(const plan::View& view, const plan::Plan& plan) {
  return view.now() - plan.since < kTransferTimeMax &&
         std::ranges::any_of(view.members(), ReceivesData);
}

bool EndsByItself(const plan::View& view, const plan::Plan& plan,
                  const api::ClusterStatus& status) {
  if (plan.wait_reason == WaitReason::kMaintenanceWindow)
    return view.observed().window.problem.empty();
  // The cluster or the EtcdBackup that it waits for has its own alert.
  for (const WaitReason reason : {WaitReason::kFleet, WaitReason::kCanary, WaitReason::kBackup}) {
    if (plan.wait_reason == reason) return true;
  }
  if (plan.operation == Operation::kHibernate && IsTrue(status.conditions, "Ready")) return true;
  // Rebalancing is optional, and waits for a quiet moment.
  const bool is_postponed = plan.operation == Operation::kNone && !plan.member.empty() &&
                            plan.look_again > view.now() + std::chrono::seconds(1);
  return is_postponed || IsTransferring(view, plan);
}

std::optional<std::string> FindLastingWait(const plan::View& view, const plan::Plan& plan,
                                           const api::ClusterStatus& status) {
  const bool has_failed = status.plan.wait_reason == WaitReason::kStepFailed;
  if (IsTrue(status.conditions, "Degraded") && !(plan.replacement && IsTransferring(view, plan)))
    return "Degraded";
  if (status.phase == "UpdateFailed") return status.phase;
  if (!view.observed().auth_problem.empty() && view.spec().replicas > 0) return "AuthenticationOff";
  if (status.plan.waiting_for.empty() || plan.wait_reason == WaitReason::kUpdateApproval ||
      view.now() - plan.since < kWaitWithoutProgress || EndsByItself(view, plan, status))
    return std::nullopt;
  return has_failed ? "StepFailed" : "NoProgress";
}

}  // namespace

std::optional<std::string> FindAttention(const plan::View& view, const plan::Plan& plan,
                                         const api::ClusterStatus& status) {
  const api::Condition* lost = FindCondition(status.conditions, "QuorumLost");
  if (lost != nullptr && lost->status != api::ConditionStatus::kFalse) return "QuorumLost";
  if (IsTrue(status.conditions, "Stalled")) return "Stalled";
  if (view.spec().paused && !view.desired().deleted()) return std::nullopt;
  if (auto reason = FindLastingWait(view, plan, status)) return reason;
  for (const char* type : {"BackupKeyMissing", "DrainHeld", "NetworkPolicyMissing"}) {
    if (IsTrue(status.conditions, type)) return type;
  }
  const auto is_update = [](const api::Choice& one) {
    return one.action == api::ChoiceAction::kUpdate;
  };
  if (std::ranges::any_of(status.choices, is_update)) return "Approval";
  return std::nullopt;
}

}  // namespace quorate::op::status
