// SeedBase: where the seeds of randomized tests start, so that each commit tries new ones.
//
// tests/run.sh derives QUORATE_SEED_BASE from the commit. A failing test prints the seed that
// replays it, which does not depend on that variable.
#pragma once

#include <cstdint>

#include "tests/support/env_number.h"

namespace quorate::test {

// From 1 to 10^9; 1 outside tests/run.sh.
inline std::uint64_t SeedBase() {
  return EnvNumber("QUORATE_SEED_BASE", 1);
}

// The first seed of a test that QUORATE_SEED replays.
inline std::uint64_t FirstSeed() {
  return EnvNumber("QUORATE_SEED", SeedBase());
}

}  // namespace quorate::test
