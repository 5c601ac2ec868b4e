// Transitions: finds the changes of a cluster's status that are worth an event.
//
// Thread: pure.
#pragma once

#include <string>
#include <vector>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::controllers::cluster {

struct Transition {
  bool warning = false;
  std::string reason;  // CamelCase
  std::string note;    // sentence
};

// A transition for each condition that changed. None if nothing changed.
std::vector<Transition> Transitions(const api::ClusterStatus& before,
                                    const api::ClusterStatus& after);

}  // namespace quorate::op::controllers::cluster
