// FindOverlappingBudgets: the PodDisruptionBudgets of others that keep members from being evicted.
//
// The eviction API refuses a pod that more than one budget selects, whatever they allow. That
// happens when the members get a label of the application.
//
// Thread: any.
#pragma once

#include <string>
#include <vector>

#include "operator/cluster/plan/desired.h"
#include "operator/kube/reader.h"

namespace quorate::op::observe {

// Returns their names, sorted. `has_own_budget` says whether the operator's budget exists.
Result<std::vector<std::string>> FindOverlappingBudgets(const plan::Desired& desired,
                                                        bool has_own_budget, kube::Reader& reader);

}  // namespace quorate::op::observe
