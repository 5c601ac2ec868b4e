// EnvNumber: how long a test of random runs lasts, and where it begins, as the user asked by
// variables.
//
//   QUORATE_SEED=7 QUORATE_RUNS=1000 build/release/tests/ctl_backup_stores_test
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>

namespace quorate::test {

// The number in the variable; `usual` without it.
inline std::uint64_t EnvNumber(const char* variable, std::uint64_t usual) {
  const char* const text = std::getenv(variable);
  return text == nullptr ? usual : std::strtoull(text, nullptr, 10);
}

// How to repeat the run of this seed alone.
inline std::string ReplayHint(std::uint64_t seed) {
  return "again: QUORATE_SEED=" + std::to_string(seed) + " QUORATE_RUNS=1";
}

}  // namespace quorate::test
