// RunKubeLoad, RunKubeSteady and RunKubeList: the phases of the Kubernetes workload.
//
// Each phase is a command of its own, so that the caller can measure the servers in between. All
// phases of a run need the same KubeOptions. Each returns its results as a JSON object.
#pragma once

#include <nlohmann/json.hpp>

#include "foundation/base/result.h"
#include "tests/bench/flags.h"

namespace quorate::bench {

// Creates all pods and node leases, flags.depth at a time. Objects that exist are left unchanged.
Result<nlohmann::json> RunKubeLoad(const Flags& flags);

// Runs the mix as an open loop for flags.seconds, or until SIGINT. Every endpoint has a watch of
// the pods and one of the node leases. Prints one line to stderr when the mix starts. At the
// end it deletes the pods that it has created.
// Errors: kDataLoss if a watch has missed or repeated an event.
Result<nlohmann::json> RunKubeSteady(const Flags& flags);

// Lists all pods flags.total times, from each endpoint in turn.
// Errors: kDataLoss if a list does not have every pod.
Result<nlohmann::json> RunKubeList(const Flags& flags);

}  // namespace quorate::bench
