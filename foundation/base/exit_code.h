// ExitCode: why quorate-server ended, as a number that the operator reads from the pod.
//
// server/README.md explains the codes. Their numbers stand in the status of pods and in members'
// data directories, so they never change, and a code that is no longer used is not given to another
// reason. A process can also end with numbers that are not here, such as 137 after a kill.
#pragma once

#include <cstdint>

namespace quorate {

enum class ExitCode : std::int32_t {
  kOk = 0,
  kStartFailed = 1,
  kBadCommandLine = 2,
  kRemoved = 10,
  kDataUnusable = 11,
  kWrongIdentity = 12,
  kDiskFull = 13,
  kBadConfiguration = 14,
  kBootstrapForbidden = 15,
  kDataRolledBack = 16,
};

}  // namespace quorate
