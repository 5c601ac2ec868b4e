#include "operator/cluster/plan/rules/planned_stop.h"

#include <algorithm>
#include <chrono>

#include "operator/cluster/plan/closing.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/planned_backup.h"
#include "operator/cluster/plan/rules/recovery.h"

namespace quorate::op::plan {
namespace {

constexpr std::chrono::seconds kCloseTimeMax{30};
constexpr std::chrono::seconds kStoreTimeMax{2 * backup_contract::kCloseWaitSeconds};
constexpr std::size_t kClosingProblemBytesMax = 500;

// The operator may lack the permission, if authentication was enabled by hand.
bool HasGivenUpClosing(const View& view, const PlanMaker& plans) {
  const api::PlanStatus& before = MemoryOf(view.desired()).plan;
  if (before.operation != plans.operation) return false;
  return before.step == DeletePod::kName || (before.step == CloseTimeline::kName && before.since &&
                                             view.now() - *before.since >= kCloseTimeMax);
}

// "EtcdBackupStore NAME PREDICATE: CAUSE"
std::string DescribeStore(const ClosingJob& job, const std::string& predicate) {
  return "EtcdBackupStore " + job.store + " " + predicate + (job.problem.empty() ? "" : ": ") +
         job.problem.substr(0, kClosingProblemBytesMax);
}

// REQUIRES: the final backup is complete, if one is due.
Verdict EndWrites(const View& view, const PlanMaker& plans, const std::string& why,
                  const model::PlannedStop& stop) {
  model::Closing closing{.time = view.now(), .handover = stop.handover};
  const PlannedBackup& backup = view.observed().last_backup;
  if (stop.store && backup.closes && backup.phase == api::BackupPhase::kCompleted) {
    closing.revision = backup.revision;
    closing.store = stop.store->name;
    closing.backup = backup.location;
  } else if (ClosingOf(view) || !stop.handover.empty()) {
    return std::nullopt;
  }
  if (ClosingOf(view) && ClosingOf(view)->backup == closing.backup) return std::nullopt;
  if (!CanClose(view) || (stop.handover.empty() && HasGivenUpClosing(view, plans)))
    return std::nullopt;
  if (view.HasQuorum())
    return plans.Act(CloseTimeline{closing}, "", why + "; writes are ended first");
  if (!IsElectingLeader(view)) return std::nullopt;
  return plans.WaitBriefly(view, "", why + "; writes are ended first", "the election of a leader");
}

}  // namespace

Verdict AwaitClosing(const View& view, const PlanMaker& plans, const std::string& why) {
  const std::optional<model::PlannedStop> stop = model::PlannedStopOf(view.desired().cluster);
  if (!stop || IsHandedOver(view)) return std::nullopt;
  const ServerFacts* const server = MostAdvancedServer(view);
  // Somebody has reopened the cluster, or has set its volumes back. A member that has just started
  // may still be applying its log, but then it is not closed yet.
  if (ClosingOf(view) && server != nullptr &&
      (server->revision > ClosingOf(view)->revision ||
       (server->closed && server->revision < ClosingOf(view)->revision)))
    return plans.Act(RecordClosing{}, "", why + "; the members are not at the closing revision");
  if (Verdict backup = AwaitFinalBackup(view, plans, why, *stop)) {
    const bool stays_closed = ClosingOf(view) || view.desired().wakes_for_deletion() ||
                              view.observed().last_backup.running;
    if (backup->step() || stays_closed || !IsClosed(view)) return backup;
    return plans.Act(AllowWrites{}, "", why + "; the cluster serves until its backup can be taken");
  }
  if (Verdict close = EndWrites(view, plans, why, *stop)) return close;
  return AwaitStores(view, plans, why);
}

Verdict AwaitStores(const View& view, const PlanMaker& plans, const std::string& why) {
  if (!IsStoringClosing(view)) return std::nullopt;
  model::Closing closing = *ClosingOf(view);
  const bool is_late = view.now() >= closing.time + kStoreTimeMax;
  closing.stored = true;
  closing.problem.clear();
  for (const ClosingJob& job : view.observed().closing.jobs) {
    if (job.state == ClosingJob::State::kDone) continue;
    const bool has_offer = IsHandedOver(view) && job.store == closing.store;
    if (is_late && has_offer && !view.desired().deleted()) {
      return plans.WaitBriefly<WaitingForUser>(
          view, "", why,
          DescribeStore(job, "to accept the offer") + "; to abort, remove spec.handover");
    }
    if (!is_late && (has_offer || job.state == ClosingJob::State::kRunning)) {
      return plans.WaitBriefly(
          view, "", why,
          DescribeStore(job, "to record revision " + std::to_string(closing.revision)));
    }
    if (IsHandedOver(view) && !has_offer) continue;
    closing.stored = false;
    closing.problem = DescribeStore(job, "may lack the last writes");
  }
  return plans.Act(RecordClosing{closing}, "",
                   why + "; " + DescribeClosing(view) +
                       (closing.stored == true ? "" : ", but " + closing.problem));
}

}  // namespace quorate::op::plan
