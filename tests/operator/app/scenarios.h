// Stories: what happens to a cluster in its life, each as a beginning and an end.
//
// A story says what a person does or what breaks, and how one knows that all has ended well. Tests
// tell them with every mishap in between.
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
  int members = 1;  // that serve when it begins; 0: there is no cluster
  std::function<Ended(Scene& scene)> begin;
};

std::vector<Scenario> ClusterScenarios();        // members, pods, volumes, specs, nodes
std::vector<Scenario> BackupAndTaskScenarios();  // backups, archives, returns, tasks, users

}  // namespace quorate::op::app
