// RunOperator: runs the operator until a signal or a lost lease ends it.
//
// Thread: the main thread, before any other thread starts, because signals are blocked first.
#pragma once

#include "operator/config/options.h"

namespace quorate::op::app {

// Returns the exit code: 0 stopped by a signal, 1 cannot work, 3 lost the leader lease.
int RunOperator(const config::Options& options);

}  // namespace quorate::op::app
