// Seeded disasters against the whole operator and the real backup engine; drill.h has the checks.
//
// QUORATE_SEEDS=N runs that many seeds. QUORATE_SEED=N runs one, and prints its log.
#include <gtest/gtest.h>

#include <cstdlib>
#include <iostream>

#include "tests/operator/disasters/drill.h"
#include "tests/support/seed.h"

namespace quorate::op::disasters {
namespace {

std::uint64_t NumberIn(const char* variable, std::uint64_t otherwise) {
  const char* text = std::getenv(variable);
  return text != nullptr ? std::strtoull(text, nullptr, 10) : otherwise;
}

void PrepareDisaster(Drill& drill, sim::Prng& random) {
  drill.Work(random.Below(25));
  if (random.Chance(300)) drill.TakeBackup();
  if (random.Chance(120)) drill.LoseKey();
  if (random.Chance(150)) drill.ReplaceCluster();
  if (random.Chance(150)) drill.CrashOperator();
  drill.Work(random.Below(25));
  if (random.Chance(250)) drill.DamageObject();
  if (random.Chance(150)) drill.DisconnectStore(10 + random.Below(120));
  drill.Work(random.Below(12));
}

void CauseDisaster(Drill& drill, sim::Prng& random) {
  const std::uint64_t percent = random.Below(100);
  if (percent < 25) return drill.LoseQuorum(random.Chance(300) ? 0 : random.Below(12));
  if (percent < 45) return drill.LoseAllVolumes();
  if (percent < 57) return drill.RecreateFromStore();
  if (percent < 80) return drill.RestoreEarlierWrite();
  if (percent < 86) return drill.RestoreNewest();
  drill.UndoRestore();
}

void ExpectOutcomes(const Drill& drill, const std::vector<std::string>& outcomes) {
  ASSERT_FALSE(drill.failure().has_value()) << drill.log();
  for (const std::string& outcome : outcomes)
    EXPECT_TRUE(drill.outcomes().contains(outcome)) << outcome << "\n" << drill.log();
}

TEST(DisastersTest, TheArchiveComesBeforeALaggingSurvivor) {
  Drill drill(1, {});
  drill.Work(30);
  drill.LoseQuorum(15);
  ExpectOutcomes(drill, {"quorum loss: newest, from the store"});
}

TEST(DisastersTest, ALaggingSurvivorHasAWarningAfterAFailedRestore) {
  Drill drill(1, {});
  drill.Work(30);
  drill.FailNextTestRestore();
  drill.LoseQuorum(15);
  ExpectOutcomes(drill, {"quorum loss: another state, with a warning"});
}

TEST(DisastersTest, TheStoreHasNewTimelinesBeforeTheirBaseBackups) {
  Drill drill(1, {.replicas = 1});
  drill.Work(25);
  drill.HoldBaseBackups(true);
  drill.RestoreEarlierWrite();
  drill.Work(15);
  drill.UndoRestore();
  drill.Work(15);
  drill.LoseAllVolumes();
  drill.Work(15);
  drill.RecreateFromStore();
  ExpectOutcomes(drill, {"restore: exact", "undo: exact", "total loss: newest, from the store",
                         "re-creation: newest, from the store"});
}

TEST(DisastersTest, TheFirstChoiceGivesTheNewestStateOrSaysWhyNot) {
  const std::uint64_t only = NumberIn("QUORATE_SEED", 0);
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t count = only != 0 ? 1 : NumberIn("QUORATE_SEEDS", 4);
  std::map<std::string, int> outcomes;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    sim::Prng random(seed);
    const DrillOptions options{.replicas = random.Chance(600) ? 3 : 1,
                               .archives = random.Chance(850),
                               .encrypts = random.Chance(400),
                               .has_mishaps = random.Chance(500)};
    Drill drill(random.Next(), options);
    for (int disaster = 0; disaster < 5 && !drill.is_over(); ++disaster) {
      if (disaster == 0 || random.Chance(650)) PrepareDisaster(drill, random);
      if (random.Chance(500)) drill.HoldBaseBackups(random.Chance(700));
      CauseDisaster(drill, random);
    }
    drill.AwaitAllMembers();
    if (only != 0) std::cout << drill.log();
    if (const auto& failure = drill.failure())
      ADD_FAILURE() << *failure << "; replay: QUORATE_SEED=" << seed << " operator_disasters_test";
    for (const auto& [outcome, times] : drill.outcomes()) outcomes[outcome] += times;
  }
  for (const auto& [outcome, times] : outcomes) std::cout << times << "\t" << outcome << "\n";
}

}  // namespace
}  // namespace quorate::op::disasters
