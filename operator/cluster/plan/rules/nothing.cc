// Nothing: nothing to do. Names what is still wrong, if no step of the operator could help.
#include "operator/cluster/plan/drain.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kNothingToDo{"nothing to do", api::Operation::kNone};

}  // namespace

Verdict Nothing(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr) {
      return kNothingToDo.Wait(
          member.name,
          "the member list contains " + member.name +
              ", which the operator did not add; it is not managed, but counts as a member",
          "");
    }
  }
  if (const auto drain = FindBlockedDrain(view)) {
    return kNothingToDo.Wait(drain->member, drain->reason, drain->waiting_for);
  }
  Plan plan = kNothingToDo.Wait("", "", "");
  for (const MemberView& member : view.members()) {
    const std::string symptom = member.leaving ? "" : Symptom(member);
    if (!symptom.empty()) plan = kNothingToDo.Wait(member.name, member.name + ": " + symptom, "");
  }
  return plan;
}

}  // namespace quorate::op::plan
