// ProcessFacts: the kernel's figures for this process, for /metrics.
#pragma once

#include "server/api/context.h"

namespace quorate::server::process {

api::ProcessFacts ReadProcessFacts();

}  // namespace quorate::server::process
