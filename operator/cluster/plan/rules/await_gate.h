// AwaitGate: the plan of a rule whose disruption the gate holds (gate.h).
//
// Thread: pure.
#pragma once

#include <string>
#include <vector>

#include "operator/cluster/plan/gate.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

// Waits, or starts the backup that the gate requires. `then` lists the steps after that backup. The
// plan has no operation while the change is paused.
Plan AwaitGate(const View& view, const PlanMaker& plans, const Hold& hold, const MemberView& member,
               const std::string& why, std::vector<std::string> then);

}  // namespace quorate::op::plan
