// ExitCode: why quorate-server exited. The operator reads it from the pod's status.
//
// docs/reference/exit-codes.md explains the codes. The numbers are stored in pod statuses and data
// directories, so they never change and are never reused. A process can also exit with codes that
// are not listed here, such as 137 after SIGKILL.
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
  kEmptyWithoutPeers = 17,
};

}  // namespace quorate
