#include "tests/operator/cluster/plan/passes.h"

#include <cstdlib>
#include <iostream>

#include "operator/cluster/plan/auto_grow.h"
#include "operator/cluster/plan/full_store.h"
#include "operator/cluster/plan/rollback.h"

namespace quorate::op::plan {

using std::chrono::seconds;

Plan PlanFor(World& world) {
  Observed seen = world.Observe();
  Plan plan = MakePlan(world.WhatIsDesired(), seen, world.now);
  while (plan.step() && world.Refuses(*plan.step())) {
    const std::string refused = plan::Describe(*plan.step());
    seen.refusals.push_back({NameOf(*plan.step()), SubjectOf(*plan.step()), "it is forbidden"});
    plan = MakePlan(world.WhatIsDesired(), seen, world.now);
    if (plan.step() && plan::Describe(*plan.step()) == refused) break;
  }
  // What the next pass remembers.
  world.cluster.status.plan.operation = plan.operation;
  world.cluster.status.plan.since = plan.since;
  const View view(world.WhatIsDesired(), seen, world.now);
  world.cluster.status.full_store = NextFullStore(view, plan, /*done=*/false);
  const api::UpdateStatus update = NextUpdate(view);
  const api::GrowthStatus growth = NextGrowth(view);
  world.cluster.status.update = update;
  world.cluster.status.growth = growth;
  return plan;
}

void Trace(const Plan& plan, const World& world) {
  static const bool wanted = std::getenv("QUORATE_TRACE") != nullptr;
  if (wanted) std::cerr << Describe(plan) << world.Describe() << "\n";
}

std::chrono::seconds PauseAfter(const Plan& plan, const World& world) {
  constexpr seconds kUsual{5};
  if (plan.step() || !plan.look_again) return kUsual;
  return std::max<seconds>(kUsual, *plan.look_again - world.now);
}

bool Converge(World& world, int rounds) {
  for (int i = 0; i < rounds; ++i) {
    const Plan plan = PlanFor(world);
    Trace(plan, world);
    if (plan.step()) {
      world.Do(*plan.step());
    } else if (world.IsConverged()) {
      return true;
    }
    world.Settle();
    world.Pass(PauseAfter(plan, world));
  }
  return false;
}

std::string Violations(const World& world) {
  std::string text;
  for (const std::string& violation : world.violations()) text += violation + "\n";
  return text;
}

}  // namespace quorate::op::plan
