// Paused: spec.paused stops everything, repairs included. Only deletion (Finalize) goes on, and
// certificates are renewed (RenewMeanwhile in planner.cc).
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

Verdict Paused(const View& view) {
  if (!view.spec().paused) return std::nullopt;
  constexpr PlanMaker kPlans{"paused", api::Operation::kBlocked};
  return kPlans.Stop("spec.paused is true: nothing is changed or repaired",
                     "spec.paused to become false");
}

}  // namespace quorate::op::plan
