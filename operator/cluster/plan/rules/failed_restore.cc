// FailedRestore: ends a restore whose first member cannot start. For an in-place restore that is
// recorded, so that the member never serves later, and TotalLoss offers the remaining choices. A
// new cluster is only reported as stalled: its pod keeps trying, and spec.bootstrap can be
// corrected. From the first failed attempt, the user can approve the undo of an in-place restore.
#include "operator/cluster/plan/rules/failed_restore.h"

#include <algorithm>

#include "backup/contract/failure.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/cluster/plan/undo.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {
namespace {

constexpr std::size_t kFailureBytesMax = 1500;
constexpr PlanMaker kFailedRestorePlans{"failed restore", api::Operation::kRestore};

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
  const bool is_permanent =
      backup::failure::IsFinal(backup::failure::JobKind::kRestore, reason, restarts > 0);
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
  // A quota needs a moment to release the pod that has restored the volume.
  if (seed != nullptr && seed->volume && seed->volume->restored && problem.empty() &&
      !StaysRejected(view, view.members().front()))
    return std::nullopt;
  if (!observed.refusals.empty()) problem = observed.refusals.front().why;
  if (problem.empty() || !IsOverdue(view, model::BranchTimeOf(view.desired().history)))
    return std::nullopt;
  return AbortRestore{"MemberNotStarted", problem.substr(0, kFailureBytesMax)};
}

Verdict StartApprovedUndo(const View& view) {
  const auto undo = UndoOfFailingRestore(view);
  if (!undo || !IsApproved(view, undo->id)) return std::nullopt;
  const auto step = ApprovedRestore(view, {*undo});
  const auto is_step = [&](const api::EtcdRestore& restore) {
    return restore.meta.name == step->restore;
  };
  if (!step || std::ranges::any_of(view.observed().loss.restores, is_step)) return std::nullopt;
  return WaitIfRefused(
      view, kFailedRestorePlans.Act(*step, "", "the undo of the failing restore was approved",
                                    {"BeginAnew"}));
}

}  // namespace

bool IsRestoreFailing(const View& view) {
  const model::History& history = view.desired().history;
  if (view.formed() || view.desired().deleted() || history.order) return false;
  if (!history.last_restore.source || !history.last_restore.failure.empty()) return false;
  return std::ranges::any_of(view.observed().slots, [](const Slot& slot) {
    return slot.pod && !slot.server &&
           (slot.pod->restore.failure_reason || RefusesCredentials(slot) ||
            slot.pod->restore.restarts + slot.pod->restarts > 0);
  });
}

std::optional<api::Choice> UndoOfFailingRestore(const View& view) {
  if (!IsRestoreFailing(view) || ObstacleToUndoRestore(view)) return std::nullopt;
  api::Choice undo{.action = api::ChoiceAction::kUndo,
                   .description = "Stop EtcdRestore " + view.desired().history.last_restore.name +
                                  ", which is retrying after a failure, and go back to the volumes "
                                  "from before it. No write is lost.",
                   .discarded_revisions = 0};
  // With a warning, a repeated `approve --yes` does not undo the restore that it has approved.
  undo.warning = "The restore is still being retried, and the undo cancels it.";
  const model::PositionRecord& position = view.desired().history.position;
  if (position.origin.kind == backup_contract::kOriginVolumes &&
      position.comparison.stores.empty()) {
    undo.risks.push_back(api::Risk::kNewerCopy);
    undo.warning += " The volumes may lack writes that a backup store has.";
  }
  undo.id = PlanIdOf(view, undo);
  return undo;
}

Verdict FailedRestore(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  const model::History& history = view.desired().history;
  if (view.formed() || !bootstrap || !bootstrap->restore) return std::nullopt;
  if (history.order || !history.last_restore.failure.empty()) return std::nullopt;
  Verdict undo = StartApprovedUndo(view);
  if (undo && undo->step()) return undo;
  const std::optional<AbortRestore> failure = FindRestoreFailure(view);
  if (!failure) return undo;
  const std::string why = "the restore cannot finish: " + failure->message;
  if (history.last_restore.source) return kFailedRestorePlans.Act(*failure, "", why);
  return kFailedRestorePlans.Wait<WaitingForUser>(
      "", why, "the cause to be fixed, or another source in spec.bootstrap.restore",
      api::WaitReason::kRestoreFailed);
}

}  // namespace quorate::op::plan
