// CheckHistory: without the history, the operator cannot tell the current volumes from those that a
// restore or a recovery left behind. So it changes nothing while the record is unreadable.
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

Verdict CheckHistory(const View& view) {
  const std::optional<Error>& error = view.desired().history_error;
  if (!error) return std::nullopt;
  constexpr PlanMaker kPlans{"check the history", api::Operation::kNone};
  return kPlans.Wait<Stopped>("", error->message, "a readable history",
                              api::WaitReason::kHistoryUnreadable);
}

}  // namespace quorate::op::plan
