// ReadProcessFacts: reads the kernel's figures about this process.
//
// Thread: any.
#pragma once

#include "operator/runtime/metrics.h"

namespace quorate::op::app {
// Apart from the names of the server's room app: a test links both programs.

// Reads /proc; a figure that cannot be read is 0.
runtime::ProcessFacts ReadProcessFacts();

}  // namespace quorate::op::app
