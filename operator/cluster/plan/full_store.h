// NextFullStore: what the operator remembers about a full store from one pass to the next.
//
// The record is status.fullStore of the cluster, and rules/reclaim_space.cc reads it: since when
// the alarm NOSPACE is raised, up to which revision the history goes, and when it was compacted. If
// the record is lost, the rule begins again, which does no harm.
//
// Thread: pure.
#pragma once

#include <chrono>

#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// From one compaction to the next, if the first one did not help. Keys that were deleted in the
// meantime are history by then.
inline constexpr auto kBetweenCompactions = std::chrono::minutes(5);

// The record after a pass. done: the plan's step succeeded.
api::FullStoreStatus NextFullStore(const View& view, const Plan& plan, bool done);

}  // namespace quorate::op::plan
