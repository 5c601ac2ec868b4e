// AwaitClosing: what a deletion, a hibernation and a handover do before they stop the pods.
// operator/cluster/plan/closing.h has the sequence.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

// Takes the final backup, closes the timeline, and tells the stores. Returns nullopt when the pods
// may stop. Only a final backup can hold that up for more than a minute or two.
Verdict AwaitClosing(const View& view, const PlanMaker& plans, const std::string& why);

// The last of these steps. A handover takes it after its pods were deleted.
Verdict AwaitStores(const View& view, const PlanMaker& plans, const std::string& why);

}  // namespace quorate::op::plan
