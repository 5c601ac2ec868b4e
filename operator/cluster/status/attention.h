// FindAttention: whether a cluster needs attention, for the metric that the alerts read.
//
// Every wait of the planner counts, unless it is known to end by itself: a hibernation, a
// maintenance window, a fleet's turn, or a transfer of data. So a new rule cannot forget its alert.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>

#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::status {

// Returns the reason in CamelCase. `status` is from MakeStatus().
std::optional<std::string> FindAttention(const plan::View& view, const plan::Plan& plan,
                                         const api::ClusterStatus& status);

}  // namespace quorate::op::status
