// Scenario: something that happens in a cluster's lifecycle, as a trigger and an end condition.
//
// A scenario says what the user does or what fails, and how to recognise that the cluster has
// converged. Tests run it with every possible fault in between.
//
// Thread: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "tests/operator/app/scene.h"

namespace quorate::op::app {

struct Scenario {
  using Ended = std::function<bool()>;

  std::string name;
  int members = 1;  // serving at the start; 0: there is no cluster
  std::function<Ended(Scene& scene)> begin;
};

std::vector<Scenario> ClusterScenarios();        // members, pods, volumes, specs, nodes
std::vector<Scenario> BackupAndTaskScenarios();  // backups, archives, restores, tasks, users

}  // namespace quorate::op::app
