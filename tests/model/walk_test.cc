// Random walks of clusters with two to seven members, and searches from the states that they reach.
//
// QUORATE_WALKS=N sets the number of walks. QUORATE_SEED=S QUORATE_WALKS=1 repeats one.
#include "tests/model/walk.h"

#include <gtest/gtest.h>

#include <iostream>
#include <set>

#include "tests/model/branches.h"
#include "tests/support/seed.h"

namespace quorate::model {
namespace {

constexpr std::size_t kEvents = 1200;

std::string Report(const Walk& walk, std::uint64_t seed, std::uint64_t walks = 1) {
  return walk.Transcript() + "again: QUORATE_SEED=" + std::to_string(seed) +
         " QUORATE_WALKS=" + std::to_string(walks) + "\n";
}

TEST(WalkTest, NoWalkBreaksAnInvariant) {
  const std::uint64_t walks = test::EnvNumber("QUORATE_WALKS", 20000);
  const std::uint64_t first = test::FirstSeed();
  Coverage all;
  std::set<std::size_t> sizes;
  for (std::uint64_t seed = first; seed < first + walks; ++seed) {
    Walk walk(seed);
    ASSERT_TRUE(walk.Run(kEvents)) << Report(walk, seed) << "broken: " << walk.violation();
    all += walk.coverage();
    sizes.insert(walk.size());
  }
  std::cout << walks << " walks: " << all.leaders << " leaders, " << all.commits << " commits, "
            << all.learned_commits << " learned from a voter, " << all.reads << " reads, "
            << all.learner_reads << " at a learner, " << all.snapshots << " snapshots\n";
  if (walks < 1000) return;
  // Walks in which nothing happens would pass, too.
  EXPECT_EQ(sizes, (std::set<std::size_t>{2, 3, 4, 5, 6, 7}));
  EXPECT_GT(all.leaders, 3 * walks);
  EXPECT_GT(all.commits, 10 * walks);
  EXPECT_GT(all.learned_commits, walks / 200);
  EXPECT_GT(all.learner_reads, walks / 10);
  EXPECT_GT(all.snapshots, walks / 10);
}

TEST(WalkTest, NoBranchFromARareStateBreaksAnInvariant) {
  const std::uint64_t walks = test::EnvNumber("QUORATE_WALKS", 200);
  const std::uint64_t first = test::FirstSeed();
  Branches branches;
  for (std::uint64_t seed = first; seed < first + walks; ++seed) {
    if (const std::optional<Walk> broken = branches.Run(Walk(seed), kEvents)) {
      FAIL() << Report(*broken, first, seed - first + 1) << "broken: " << broken->violation();
    }
  }
  std::cout << walks << " walks: " << branches.branches() << " branches, " << branches.situations()
            << " situations\n";
  EXPECT_GT(branches.branches(), 0U);
}

TEST(WalkTest, NoStateNearAWalkBreaksAnInvariant) {
  const std::uint64_t walks = test::EnvNumber("QUORATE_WALKS", 300);
  const std::uint64_t first = test::FirstSeed();
  for (std::uint64_t seed = first; seed < first + walks; ++seed) {
    const std::size_t events = 1 + (seed * 7919 % kEvents);
    Walk walk(seed);
    ASSERT_TRUE(walk.Run(events)) << Report(walk, seed) << "broken: " << walk.violation();
    const Found found = Space(walk.Around(5000)).SearchFrom(walk.Here());
    ASSERT_EQ(found.violation, "") << Report(walk, seed) << found.transcript;
    EXPECT_GT(found.states, 1U);
  }
}

}  // namespace
}  // namespace quorate::model
