// EnvNumber: reads the length and first seed of a randomized test from environment variables.
//
//   QUORATE_SEED=7 QUORATE_RUNS=1000 build/release/tests/backup_databases_test
#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>

namespace quorate::test {

// Returns the variable's value, or `usual` if it is unset.
inline std::uint64_t EnvNumber(const char* variable, std::uint64_t usual) {
  const char* const text = std::getenv(variable);
  return text == nullptr ? usual : std::strtoull(text, nullptr, 10);
}

// Returns the instructions to replay this seed.
inline std::string ReplayHint(std::uint64_t seed) {
  return "again: QUORATE_SEED=" + std::to_string(seed) + " QUORATE_RUNS=1";
}

}  // namespace quorate::test
