#include "operator/cluster/plan/rules/succession.h"

#include "operator/cluster/plan/placement.h"
#include "operator/cluster/plan/rules/await_gate.h"

namespace quorate::op::plan {
namespace {

api::SlotReason SlotReasonOf(Disruption disruption) {
  switch (disruption) {
    case Disruption::kServerChange:
      return api::SlotReason::kNewServer;
    case Disruption::kVolumeChange:
      return api::SlotReason::kNewVolume;
    case Disruption::kRebalance:
    case Disruption::kDrain:
      return api::SlotReason::kMove;
    default:
      return api::SlotReason::kReplace;
  }
}

}  // namespace

Plan CreateSuccessor(const View& view, const PlanMaker& plans, const MemberView& old,
                     Disruption disruption, const std::string& why) {
  const auto hold = CheckGate(view, disruption, &old);
  const bool paused = hold && !hold->in_progress();
  if (!paused && !view.AllQuiet()) {
    return plans.WaitBriefly(view, old.name, why,
                             "all members to be healthy and other changes to finish");
  }
  if (hold) return AwaitGate(view, plans, *hold, old, why, {"CreateSlot for a new member"});
  const std::string& name = view.observed().fresh_name;
  return plans.Act(CreateSlot{name, api::JoinMode::kLearner, SlotReasonOf(disruption), old.name},
                   name, why + "; the replacement is added first",
                   {"CreateVolume " + name, "CreatePod " + name, "MemberAdd " + name,
                    "MemberPromote " + name, "MemberRemove " + old.name});
}

Verdict AwaitRetry(const View& view, const PlanMaker& plans, const MemberView& old,
                   const std::string& why) {
  const api::EtcdMember* dropped = FindFailedMove(view);
  if (dropped == nullptr) return std::nullopt;
  const std::string& name = dropped->meta.name;
  std::string reason = why + "; the new member " + name + " was removed again, because " +
                       dropped->spec.leave->message;
  const bool required = view.spec().scheduling.anti_affinity == api::AntiAffinity::kRequired;
  if (WasNotPlaced(*dropped) && required) {
    reason += "; with antiAffinity Required, a replacement needs a spare node";
  }
  Plan wait = plans.Wait(old.name, reason,
                         "the next attempt at " + api::FormatTime(RetryTime(*dropped)) +
                             ". To retry now: kubectl -n " + view.desired().ns() +
                             " delete etcdmember " + name);
  if (WasNotPlaced(*dropped)) wait.outcome = WaitingForUser();
  wait.look_again = RetryTime(*dropped);
  return wait;
}

bool IsSuccessorReady(const View& view, const MemberView& old) {
  const MemberView* successor = old.successor;
  return successor && successor->voter() && successor->healthy && view.MayRemove(old);
}

Plan RetirePredecessor(const PlanMaker& plans, const MemberView& old, const std::string& evidence,
                       const std::string& why) {
  return plans.Act(
      MarkLeaving{old.name, old.successor->slot->object.spec.reason, evidence, old.listed->id},
      old.name, why, {"MemberRemove " + old.name, "DeletePod " + old.name});
}

}  // namespace quorate::op::plan
