// ExitReason: an exit code and its message.
#pragma once

#include <string>

#include "foundation/base/exit_code.h"

namespace quorate::server::guard {

struct ExitReason {
  ExitCode code = ExitCode::kOk;
  std::string message;
};

}  // namespace quorate::server::guard
