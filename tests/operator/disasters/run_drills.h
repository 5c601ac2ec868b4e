// How tests run a Drill and report its result.
//
// QUORATE_SEEDS=N runs that many seeds. QUORATE_SEED=N runs one, and prints its log.
//
// Thread: one.
#pragma once

#include <gtest/gtest.h>

#include <iostream>

#include "tests/operator/disasters/drill.h"
#include "tests/support/seed.h"

namespace quorate::op::disasters {

inline void ExpectOutcomes(const Drill& drill, const std::vector<std::string>& outcomes) {
  ASSERT_FALSE(drill.failure().has_value()) << drill.log();
  for (const std::string& outcome : outcomes)
    EXPECT_TRUE(drill.outcomes().contains(outcome)) << outcome << "\n" << drill.log();
}

inline void RunSeeds(std::uint64_t default_count,
                     const std::function<std::unique_ptr<Drill>(sim::Prng&)>& run) {
  const std::uint64_t only = test::EnvNumber("QUORATE_SEED", 0);
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t count = only != 0 ? 1 : test::EnvNumber("QUORATE_SEEDS", default_count);
  std::map<std::string, int> outcomes;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    sim::Prng random(seed);
    const std::unique_ptr<Drill> drill = run(random);
    drill->AwaitAllMembers();
    if (only != 0) std::cout << drill->log();
    if (const auto& failure = drill->failure())
      ADD_FAILURE() << *failure << "; replay: QUORATE_SEED=" << seed << " operator_disasters_test";
    for (const auto& [outcome, times] : drill->outcomes()) outcomes[outcome] += times;
  }
  for (const auto& [outcome, times] : outcomes) std::cout << times << "\t" << outcome << "\n";
}

}  // namespace quorate::op::disasters
