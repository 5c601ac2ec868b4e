// PlannedDowntime: which members are down only because the running operation restarts them.
//
// Such a member is not reported as a fault. That ends as soon as it shows a failure of its own (a
// crash, a pod that cannot start, an unreachable node, a lost volume), or after
// kPlannedDowntimeMax.
//
// Ownership: borrows the View.
// Thread: pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/view.h"
#include "operator/cluster/status/operation.h"

namespace quorate::op::status {

inline constexpr std::chrono::minutes kPlannedDowntimeMax{5};

class PlannedDowntime {
 public:
  PlannedDowntime(const plan::View& view, const plan::Plan& plan,
                  const std::optional<CurrentOperation>& operation);

  // Whether the operation explains why the member is not ready, or why its PVC is being deleted.
  bool Explains(const plan::MemberView& member) const;
  // Whether there is no quorum, and every voter that is not responding is down as planned.
  bool explains_outage() const { return explains_outage_; }
  // The members that are stopping or starting.
  const std::vector<std::string>& members() const { return members_; }

 private:
  std::vector<std::string> members_;
  std::string replaced_;  // the healthy member whose PVC a task has deleted; "": none
  bool explains_outage_ = false;
};

}  // namespace quorate::op::status
