// ScaleUp: there are too few members. Records a slot for one more, and FinishInFlight brings that
// member up. One at a time, and only while every present member is healthy.
//
// A member that somebody else has added counts, unless it is to leave: the cluster moves in from
// another one, or spec.repair.foreignMembers is Remove.
#include <algorithm>

#include "operator/cluster/plan/addresses.h"
#include "operator/cluster/plan/purpose.h"
#include "operator/cluster/plan/rules/migration.h"

namespace quorate::op::plan {
namespace {

// The name of a removed member that no fresh member has replaced yet; "": none.
std::string VacantPlace(const View& view) {
  for (const MemberView& gone : view.members()) {
    if (!gone.leaving) continue;
    const api::SlotReason reason = gone.slot->object.spec.leave->reason;
    if (reason != api::SlotReason::kReplace && reason != api::SlotReason::kRemovedByHand) continue;
    if (!IsReplaced(view, gone)) return gone.name;
  }
  return "";
}

int PresentMembers(const View& view) {
  const bool replaced =
      view.MovesIn() || view.spec().repair.foreign_members == api::ForeignMembers::kRemove;
  return view.active() + (replaced ? 0 : view.strangers());
}

std::string WhyGrow(const View& view, const std::string& vacant) {
  if (!vacant.empty()) return vacant + " was removed; a new member replaces it";
  if (view.MovesIn()) return MigrationProgress(view);
  return "spec.replicas is " + std::to_string(view.spec().replicas) + ", but there " +
         (view.active() == 1 ? "is " : "are ") + Count(view.active(), "member");
}

// The old members did not reach the last learner. It was removed again, and they serve as before.
Verdict PauseAfterVainJoin(const View& view, const PlanMaker& plans) {
  const api::EtcdMember* vain = FindFailedJoin(view);
  if (vain == nullptr) return std::nullopt;
  const Time next = *vain->spec.leave->time + kFailedJoinBackoff;
  Plan wait = plans.Wait<WaitingForUser>(
      vain->meta.name, vain->meta.name + " was removed again: " + vain->spec.leave->message,
      "the machines of the source cluster to reach addresses such as " +
          PeerUrl(view.desired(), vain->meta.name) + "; the next attempt is at " +
          api::FormatTime(next));
  wait.look_again = next;
  return wait;
}

}  // namespace

Verdict ScaleUp(const View& view) {
  if (!view.formed() || PresentMembers(view) >= view.spec().replicas) return std::nullopt;
  const std::string vacant = VacantPlace(view);
  const PlanMaker plans{"scale up",
                        vacant.empty() ? api::Operation::kScaleUp : api::Operation::kReplace};
  const std::string why = WhyGrow(view, vacant);
  if (Verdict pause = PauseAfterVainJoin(view, plans)) return pause;
  const bool sealed = std::none_of(
      view.members().begin(), view.members().end(),
      [](const MemberView& member) { return member.pod() && member.pod()->starts_new; });
  if (!view.AllQuiet() || !sealed) {
    return plans.WaitBriefly(view, "", why,
                             "all members to be healthy and other changes to finish");
  }
  const std::string& name = view.observed().fresh_name;
  const auto reason = vacant.empty() ? api::SlotReason::kScaleUp : api::SlotReason::kReplace;
  return plans.Act(CreateSlot{name, api::JoinMode::kLearner, reason, vacant}, name, why,
                   {"CreateVolume " + name, "CreatePod " + name, "MemberAdd " + name,
                    "MemberPromote " + name + " once it has caught up"});
}

}  // namespace quorate::op::plan
