// AwaitGate: the plan of a rule whose disruption the gate holds (gate.h).
//
// Thread: pure.
#pragma once

#include <string>
#include <vector>

#include "plan/gate.h"
#include "plan/rules/verdicts.h"

namespace quorate::plan {

// Waits, or starts the backup that the hold is about. `then` are the steps after that backup. The
// plan has no operation while the change is paused.
Plan AwaitGate(const View& view, const PlanMaker& plans, const Hold& hold, const MemberView& member,
               const std::string& why, std::vector<std::string> then);

}  // namespace quorate::plan
