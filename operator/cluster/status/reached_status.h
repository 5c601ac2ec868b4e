// NextReached, KeptValues: record and report what a spec cannot undo (operator/api/reached.h).
//
// Thread: pure.
#pragma once

#include <vector>

#include "operator/api/validate.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::status {

api::ReachedStatus NextReached(const plan::View& view);

// The fields of the spec that are ignored because they are behind status.reached.
std::vector<api::Violation> KeptValues(const plan::Desired& desired);

}  // namespace quorate::op::status
