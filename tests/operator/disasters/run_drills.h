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

// Outcomes: how often each outcome came in a number of drills.
class Outcomes {
 public:
  void Add(const Drill& drill) {
    ++drills_;
    for (const auto& [outcome, times] : drill.outcomes()) counts_[outcome] += times;
  }

  // Prints all counts, and requires these for every hundred drills of a long run.
  void Expect(const std::map<std::string, int>& per_hundred) {
    for (const auto& [outcome, times] : counts_) std::cout << times << "\t" << outcome << "\n";
    if (drills_ < 150) return;
    for (const auto& [outcome, times] : per_hundred)
      EXPECT_GE(counts_[outcome], times * drills_ / 100) << outcome;
  }

 private:
  int drills_ = 0;
  std::map<std::string, int> counts_;
};

// Half of the drills have equal clocks.
inline std::chrono::minutes ChooseSkew(sim::Prng& random) {
  if (random.Chance(500)) return std::chrono::minutes(0);
  return std::chrono::minutes(random.Below(121)) - std::chrono::hours(1);
}

inline void RunSeeds(std::uint64_t default_count, const std::map<std::string, int>& per_hundred,
                     const std::function<std::unique_ptr<Drill>(sim::Prng&)>& run) {
  const std::uint64_t only = test::EnvNumber("QUORATE_SEED", 0);
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t count = only != 0 ? 1 : test::EnvNumber("QUORATE_SEEDS", default_count);
  Outcomes outcomes;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    sim::Prng random(seed);
    const std::unique_ptr<Drill> drill = run(random);
    drill->AwaitAllMembers();
    if (only != 0) std::cout << drill->log();
    if (const auto& failure = drill->failure())
      ADD_FAILURE() << *failure << "; replay: QUORATE_SEED=" << seed << " operator_disasters_test";
    outcomes.Add(*drill);
  }
  outcomes.Expect(per_hundred);
}

}  // namespace quorate::op::disasters
