// NextFullStore: the state that the operator keeps about a full database between passes.
//
// The state is the cluster's status.fullStore, and operator/cluster/plan/rules/reclaim_space.cc
// reads it: when the NOSPACE alarm was raised, up to which revision the history is compacted, and
// when that happened. If the status is lost, the rule starts over, which is harmless.
//
// Thread: pure.
#pragma once

#include <chrono>

#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// The delay before another compaction if the first one did not help. Keys that were deleted in the
// meantime have become history by then.
inline constexpr auto kBetweenCompactions = std::chrono::minutes(5);

// Returns status.fullStore after this pass. `done` says whether the plan's step succeeded.
api::FullStoreStatus NextFullStore(const View& view, const Plan& plan, bool done);

}  // namespace quorate::op::plan
