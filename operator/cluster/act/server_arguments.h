// ServerArguments: the command line of a member's server.
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/step.h"

namespace quorate::op::act {

// The data directory in the volume, next to lost+found.
inline constexpr const char* kDataFolder = "/var/lib/quorate/data";

std::vector<std::string> ServerArguments(const plan::Desired& desired, const plan::CreatePod& step);

// "--name=value".
std::string Flag(const std::string& name, const std::string& value);
std::string Flag(const std::string& name, std::int64_t value);

// --initial-cluster-token. A cluster that was restored in place gets a new one.
std::string TokenOf(const plan::Desired& desired);

}  // namespace quorate::op::act
