// NextFullStore: the state that the operator keeps about a full database between passes.
//
// The state is the cluster's status.fullStore, and operator/cluster/plan/rules/reclaim_space.cc
// reads it: when the NOSPACE alarm was raised, up to which revision the history is compacted, and
// when that happened. If the status is lost, the rule starts over, which is harmless.
//
// Thread: pure.
#pragma once

#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Whether the last compaction left the database full, and keys were deleted that it did not cover.
// Their values have become history, which only another compaction frees.
bool NeedsAnotherCompaction(const View& view);

// Whether the keys that exist now fill the quota.
bool IsFullOfLiveKeys(const View& view);

// Returns status.fullStore after this pass. `done` says whether the plan's step succeeded.
api::FullStoreStatus NextFullStore(const View& view, const Plan& plan, bool done);

}  // namespace quorate::op::plan
