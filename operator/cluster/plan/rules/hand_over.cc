// HandOver: the source's part of a move (spec.handover). It takes a final backup and records the
// closing. From then on the cluster counts as hibernated (operator/model/position.h), so Hibernate
// stops its pods and offers the backup to the target.
//
// Reopen: lets a closed cluster accept writes when no stop is planned any more. After a handover
// that needs an approval, and the offer is withdrawn first.
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/closing.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/planned_stop.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kHandOver{"hand over", api::Operation::kHibernate};
constexpr PlanMaker kHandOverLater{"hand over", api::Operation::kNone};
constexpr PlanMaker kReopen{"reopen", api::Operation::kNone};

std::optional<std::string> ObstacleToHandover(const View& view) {
  if (view.spec().handover->name == view.desired().history.position.received)
    return "another spec.handover.name, because this cluster got its data from that handover";
  if (CanClose(view)) return std::nullopt;
  return "all members to run Quorate 0.6 or later, because others cannot be closed to writes; "
         "update the cluster, or remove spec.handover";
}

// A backup tool may bring back an EtcdCluster from before the handover.
Verdict RecordHandoverOfVolumes(const View& view) {
  if (!IsResuming(view) && !IsClosed(view)) return std::nullopt;
  for (const VolumeFacts* volume : OwnVolumes(view)) {
    if (volume->retained || ParseClusterId(volume->cluster_id) != view.cluster_id()) continue;
    if (!volume->position || !volume->position->record.IsHandedOver()) continue;
    return kHandOver.Act(RecordClosing{volume->position->record.closing}, "",
                         "the data on PVC " + volume->name + " was handed over");
  }
  return std::nullopt;
}

Verdict ReopenIfApproved(const View& view) {
  const std::optional<HandoverAnswer>& answer = view.observed().closing.handover;
  if (!AsksToReopen(view) || !answer || !answer->after_withdrawal) return std::nullopt;
  if (!IsApproved(view, ReopenChoice(view, *answer).id)) return std::nullopt;
  return kReopen.Act(RecordClosing{}, "",
                     "the withdrawal of handover " + ClosingOf(view)->handover + " is approved");
}

}  // namespace

Verdict HandOver(const View& view) {
  if (!view.spec().handover || !view.formed() || IsHandedOver(view)) return std::nullopt;
  if (IsToBeSealed(view) || Sealing(view) != nullptr) return std::nullopt;
  const std::string why = "spec.handover asks for handover " + view.spec().handover->name;
  Verdict verdict;
  if (const auto obstacle = ObstacleToHandover(view)) {
    verdict = kHandOverLater.Wait<WaitingForUser>("", why, *obstacle);
  } else {
    verdict = AwaitClosing(view, kHandOver, why);
    if (!verdict && view.spec().replicas == 0) verdict = RecreatePod(view);
    if (!verdict) verdict = kHandOver.WaitBriefly(view, "", why, "a quorum");
  }
  // A cluster that serves is repaired meanwhile. One that has woken must not be stopped again.
  return view.spec().replicas == 0 ? Exclusively(std::move(verdict)) : verdict;
}

Verdict Reopen(const View& view) {
  if (!view.formed()) return std::nullopt;
  if (IsHandedOver(view)) return ReopenIfApproved(view);
  if (Verdict record = RecordHandoverOfVolumes(view)) return record;
  if (view.spec().replicas == 0) return std::nullopt;
  const std::string why = "the cluster is to serve, so its timeline is reopened";
  if (ClosingOf(view)) return kReopen.Act(RecordClosing{}, "", why, {"AllowWrites"});
  const bool hands_over = view.spec().handover && !ObstacleToHandover(view);
  if (IsClosed(view) && !hands_over) return kReopen.Act(AllowWrites{}, "", why);
  return std::nullopt;
}

}  // namespace quorate::op::plan
