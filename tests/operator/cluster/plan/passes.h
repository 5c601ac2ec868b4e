// PlanFor, Converge: passes of the operator in the explored world.
//
// Thread: one.
#pragma once

#include <chrono>
#include <string>

#include "tests/operator/cluster/plan/world.h"

namespace quorate::op::plan {

// As the controller does it: what the API server refuses is planned around.
Plan PlanFor(World& world);
void Trace(const Plan& plan, const World& world);
// How long nothing happens if nobody but the operator acts.
std::chrono::seconds PauseAfter(const Plan& plan, const World& world);
// Plans and acts until nothing changes; true when the world is as asked for.
bool Converge(World& world, int rounds = 600);
std::string Violations(const World& world);

}  // namespace quorate::op::plan
