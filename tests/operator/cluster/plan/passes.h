// PlanFor, Converge: operator passes in the World.
//
// Thread: one.
#pragma once

#include <chrono>
#include <string>

#include "tests/operator/cluster/plan/world.h"

namespace quorate::op::plan {

// Plans as the controller does: a step that the API server rejects is planned around.
Plan PlanFor(World& world);
void Trace(const Plan& plan, const World& world);
// How long nothing happens if nobody but the operator acts.
std::chrono::seconds PauseAfter(const Plan& plan, const World& world);
// Plans and acts until nothing changes; returns true if the world matches the spec.
bool Converge(World& world, int rounds = 600);
std::string Violations(const World& world);

}  // namespace quorate::op::plan
