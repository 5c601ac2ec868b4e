// FailedRestore: ends a restore whose first member cannot start. For an in-place restore that is
// recorded, so that the member never serves later, and TotalLoss offers the remaining choices. A
// new cluster is only reported as stalled: its pod keeps trying, and spec.bootstrap can be
// corrected.
#include <algorithm>
#include <array>

#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {
namespace {

constexpr std::size_t kFailureBytesMax = 1500;

// Neither time nor a change of the store's settings cures these.
bool IsPermanentFailure(const std::string& reason) {
  constexpr std::array kReasons = {
      backup_contract::kReasonBackupDamaged, backup_contract::kReasonUnsupportedFormat,
      backup_contract::kReasonInvalidArguments, backup_contract::kReasonAmbiguousSource,
      backup_contract::kReasonTimelineMismatch};
  return std::ranges::find(kReasons, reason) != kReasons.end();
}

bool IsOverdue(const View& view, const std::optional<Time>& since) {
  return since && view.now() - *since >= model::kRestoreFailsAfter;
}

// A restore may run for hours, so its first failures do not count, however late they come.
std::optional<AbortRestore> FailureOfPod(const View& view, const PodFacts& pod) {
  const bool is_retried = !pod.store_digest.empty() && view.observed().restore.problem.empty() &&
                          pod.store_digest != view.observed().restore.store_digest;
  if (pod.problem.empty() || pod.ready || pod.terminating || is_retried) return std::nullopt;
  const std::string reason = pod.restore.failure_reason.value_or("MemberNotStarted");
  const std::int32_t restarts = pod.restore.restarts + pod.restarts;
  const bool has_run = pod.restore.failure_reason || pod.last_exit || restarts > 0;
  const bool is_permanent = IsPermanentFailure(reason) && restarts > 0;
  if (!is_permanent && (!IsOverdue(view, pod.created) || (has_run && restarts < 3)))
    return std::nullopt;
  return AbortRestore{reason, pod.problem.substr(0, kFailureBytesMax)};
}

std::optional<AbortRestore> FindRestoreFailure(const View& view) {
  const Observed& observed = view.observed();
  const Slot* const seed = observed.slots.empty() ? nullptr : &observed.slots.front();
  if (seed != nullptr && seed->pod) return FailureOfPod(view, *seed->pod);
  std::string problem = observed.restore.problem;
  if (seed != nullptr && seed->volume && WaitsForItsVolume(*seed->volume))
    problem = "PVC " + seed->volume->name + " is not bound";
  if (!observed.refusals.empty()) problem = observed.refusals.front().why;
  if (problem.empty() || !IsOverdue(view, model::BranchTimeOf(view.desired().cluster)))
    return std::nullopt;
  return AbortRestore{"MemberNotStarted", problem.substr(0, kFailureBytesMax)};
}

}  // namespace

Verdict FailedRestore(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  const model::History& history = view.desired().history;
  if (view.formed() || !bootstrap || !bootstrap->restore) return std::nullopt;
  if (history.order || !history.last_restore.failure.empty()) return std::nullopt;
  const std::optional<AbortRestore> failure = FindRestoreFailure(view);
  if (!failure) return std::nullopt;
  constexpr PlanMaker kPlans{"failed restore", api::Operation::kRestore};
  const std::string why = "the restore cannot finish: " + failure->message;
  if (history.last_restore.source) return kPlans.Act(*failure, "", why);
  return kPlans.Wait<WaitingForUser>(
      "", why, "the cause to be fixed, or another source in spec.bootstrap.restore",
      api::WaitReason::kRestoreFailed);
}

}  // namespace quorate::op::plan
