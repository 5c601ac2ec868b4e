// Seeded disasters against the whole operator and the real backup engine; drill.h has the checks.
#include <gtest/gtest.h>

#include "tests/operator/disasters/run_drills.h"

namespace quorate::op::disasters {
namespace {

using Scope = Deletion::Scope;

void ChangeSpec(Drill& drill, sim::Prng& random) {
  const std::uint64_t percent = random.Below(100);
  if (percent < 45) return drill.ChangeSpec({{"replicas", random.Chance(700) ? 1 : 3}});
  if (percent < 80)
    return drill.ChangeSpec({{"quotas", {{"default", std::to_string(percent) + "Mi"}}}});
  drill.ChangeSpec({{"config", {{"snapshotCount", 1000 * percent}}}, {"update", nullptr}});
}

void PrepareDisaster(Drill& drill, sim::Prng& random) {
  drill.Work(random.Below(25));
  if (random.Chance(300)) drill.TakeBackup();
  if (random.Chance(300)) ChangeSpec(drill, random);
  if (random.Chance(150)) drill.StartRehearsal(random.Chance(500));
  if (random.Chance(120)) drill.LoseKey();
  if (random.Chance(150)) drill.ReplaceCluster();
  if (random.Chance(150)) drill.CrashOperator();
  drill.Work(random.Below(25));
  if (random.Chance(250)) drill.DamageObject();
  if (random.Chance(150)) drill.DisconnectStore(10 + random.Below(120));
  drill.Work(random.Below(12));
}

void CauseRecreation(Drill& drill, sim::Prng& random) {
  const std::uint64_t percent = random.Below(100);
  if (percent < 10) return drill.RecreateFromStore();
  if (percent < 18) return drill.LoseRegion();
  if (percent < 30) return drill.SwitchToCopy(random.Chance(300));
  if (percent < 35) return drill.DeleteProtectedRelease();
  if (percent < 45) return drill.RollBackVolumes(random.Chance(500), random.Chance(300));
  if (percent < 58) {
    if (random.Chance(300)) drill.RequestUpdate();
    return drill.Rebuild();
  }
  drill.DeleteAndApply({.scope = static_cast<Scope>(random.Below(3)),
                        .current_volumes = random.Chance(200) ? 0 : random.Next(),
                        .old_volumes = random.Chance(500) ? Deletion::kAll : random.Next(),
                        .survivor_lag = random.Chance(300) ? 0 : random.Below(12),
                        .outage_seconds = random.Chance(200) ? 10 + random.Below(120) : 0});
}

void CauseDisaster(Drill& drill, sim::Prng& random) {
  if (random.Chance(500)) return CauseRecreation(drill, random);
  const std::uint64_t percent = random.Below(100);
  if (percent < 28) return drill.LoseQuorum(random.Chance(300) ? 0 : random.Below(12));
  if (percent < 50) return drill.LoseAllVolumes();
  if (percent < 78) return drill.RestoreEarlierWrite();
  if (percent < 85) return drill.RestoreNewest();
  drill.UndoRestore();
}

std::unique_ptr<Drill> RunRandomDisasters(sim::Prng& random) {
  const DrillOptions options{.replicas = random.Chance(600) ? 3 : 1,
                             .archives = random.Chance(850),
                             .encrypts = random.Chance(400),
                             .authenticates = random.Chance(400),
                             .copies = random.Chance(300),
                             .has_mishaps = random.Chance(500),
                             .continues = random.Chance(500),
                             .clock_skew = ChooseSkew(random)};
  auto drill = std::make_unique<Drill>(random.Next(), options);
  for (int disaster = 0; disaster < 5 && !drill->is_over(); ++disaster) {
    if (disaster == 0 || random.Chance(650)) PrepareDisaster(*drill, random);
    if (random.Chance(500)) drill->HoldBaseBackups(random.Chance(700));
    if (!drill->is_over()) CauseDisaster(*drill, random);
    if (random.Chance(500)) drill->StopOtherSite();
  }
  if (!drill->is_over() && random.Chance(250)) drill->DeleteBackupObjects();
  if (!drill->is_over() && random.Chance(400)) drill->AwaitRetention();
  return drill;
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

TEST(DisastersTest, EmptiedVolumesAreLostVolumes) {
  for (const int replicas : {1, 3}) {
    Drill drill(1, {.replicas = replicas});
    drill.Work(25);
    drill.EmptyAllVolumes();
    ExpectOutcomes(drill, {"total loss: newest, from the store"});
  }
}

TEST(RecreationTest, CurrentVolumesResumeWithoutTheStore) {
  Drill drill(1, {.replicas = 1});
  drill.DeleteAndApply({.outage_seconds = 100'000});
  ExpectOutcomes(drill, {"re-creation: resumed"});
}

TEST(RecreationTest, TheStoreComesBeforeVolumesThatARestoreReplaced) {
  Drill drill(1, {.replicas = 1});
  drill.Work(25);
  drill.RestoreEarlierWrite();
  drill.Work(15);
  drill.DeleteAndApply({.current_volumes = 0});
  ExpectOutcomes(drill, {"restore: exact", "re-creation: newest, from the store"});
}

TEST(RecreationTest, TheStoreComesBeforeOlderVolumesOfRemovedMembers) {
  Drill drill(1, {});
  drill.ChangeSpec({{"replicas", 1}});
  drill.Work(15);
  drill.DeleteAndApply({.current_volumes = 0});
  ExpectOutcomes(drill, {"re-creation: newest, from the store"});
}

TEST(RecreationTest, AMajorityOfTheVolumesGetsAllMembersBack) {
  Drill drill(1, {.archives = false});
  drill.DeleteAndApply({.current_volumes = 0b011});
  drill.AwaitAllMembers();
  ExpectOutcomes(drill, {"re-creation: resumed"});
}

TEST(RecreationTest, AMinorityOfTheVolumesIsOfferedForRecovery) {
  Drill drill(1, {.archives = false});
  drill.DeleteAndApply({.current_volumes = 0b001});
  ExpectOutcomes(drill, {"choice: Recover", "re-creation: newest, from a volume"});
}

TEST(RecreationTest, TheArchiveComesBeforeALaggingMinority) {
  Drill drill(1, {});
  drill.Work(20);
  drill.DeleteAndApply({.current_volumes = 0b001, .survivor_lag = 15});
  ExpectOutcomes(drill, {"re-creation: newest, from the store"});
}

TEST(RecreationTest, ABackupOfALaggingSurvivorDoesNotHideTheEarlierFolder) {
  for (const bool archives : {true, false}) {
    Drill drill(1, {.archives = archives});
    drill.RestoreEarlierWrite();  // a new timeline gets a base backup in each folder
    drill.Work(20);
    drill.TakeBackup();
    drill.DeleteAndApply({});
    drill.LoseQuorum(12);  // while that backup starts
    ExpectOutcomes(drill, {"quorum loss: newest, from the store"});
  }
}

TEST(RecreationTest, ARecoveryFromAMinorityNeedsNoBaseBackup) {
  Drill drill(1, {});
  drill.Work(20);
  drill.HoldBaseBackups(true);
  drill.DeleteAndApply({.current_volumes = 0b001});
  drill.Work(25);
  drill.RecreateFromStore();
  ExpectOutcomes(drill, {"choice: Recover", "re-creation: newest, from the store"});
}

TEST(RecreationTest, WhatARecoveryCouldNotSeeIsOfferedAndGivenUpForGood) {
  Drill drill(1, {});
  drill.RestoreEarlierWrite();  // the revisions are now as high as only a restore makes them
  drill.Work(25);
  drill.DeleteAndApply(
      {.current_volumes = 0b001, .old_volumes = 0, .survivor_lag = 3, .outage_seconds = 20});
  drill.Work(90);
  drill.AwaitAllMembers();
  drill.RecreateFromStore();
  ExpectOutcomes(
      drill, {"choice: Recover", "other data: given up", "re-creation: newest, from the store"});
  EXPECT_FALSE(drill.outcomes().contains("choice: Restore")) << drill.log();
}

TEST(RecreationTest, VolumesComeBeforeARestoreOfTheirSourceThatTheyContain) {
  Drill drill(1, {.replicas = 1});
  drill.Work(40);
  drill.DamageNewestSegment();
  drill.SwitchToCopy(false);
  drill.Work(15);
  drill.DeleteAndApply({});
  ExpectOutcomes(drill, {"choice: Adopt", "re-creation: resumed"});
}

TEST(RecreationTest, ARehearsalIsNotTheNewestState) {
  for (const bool writes : {false, true}) {
    Drill drill(1, {.replicas = 1});
    drill.StartRehearsal(writes);
    drill.DeleteAndApply({.scope = Scope::kNamespace, .current_volumes = 0});
    ExpectOutcomes(drill, {"rehearsal", "re-creation: newest, from the store"});
  }
}

TEST(RecreationTest, ARebuildHasTheChangesSinceTheLastBackup) {
  for (const bool archives : {true, false}) {
    Drill drill(1, {.replicas = 1, .archives = archives});
    drill.Work(20);
    drill.ChangeSpec({{"quotas", {{"default", "10Mi"}}}});
    drill.Rebuild();
    ExpectOutcomes(drill, {"rebuild: the served spec", "rebuild: newest, from the store"});
  }
}

TEST(RecreationTest, ARebuildLacksAnUnapprovedUpdate) {
  Drill drill(1, {.replicas = 1});
  drill.RequestUpdate();
  drill.TakeBackup();
  drill.Rebuild();
  ExpectOutcomes(drill, {"rebuild: the served spec"});
}

TEST(RecreationTest, ARebuildHasTheUpdateJustBeforeAnUnapprovedOne) {
  Drill drill(1, {.replicas = 1});
  drill.ChangeSpec({{"config", {{"snapshotCount", 5000}}}});
  drill.RequestUpdate();
  drill.Rebuild();
  ExpectOutcomes(drill, {"rebuild: the served spec"});
}

TEST(RecreationTest, ASecondRebuildNeedsNoBaseBackup) {
  Drill drill(1, {.replicas = 1, .authenticates = true});
  drill.HoldBaseBackups(true);
  drill.Rebuild();
  drill.Work(15);
  drill.Rebuild();
  ExpectOutcomes(drill, {"rebuild: the served spec", "rebuild: newest, from the store"});
}

TEST(RecreationTest, TheParentIsOfferedIfTheForkIsDamaged) {
  Drill drill(1, {.replicas = 1});
  drill.HoldBaseBackups(true);
  drill.RecreateFromStore();
  drill.DamageNewestSegment();
  drill.LoseAllVolumes();
  ExpectOutcomes(drill, {"total loss: newest, from the store"});
}

TEST(RecreationTest, AMovedClusterKeepsItsLaterWrites) {
  for (const bool old_cluster_runs : {false, true}) {
    Drill drill(1, {.replicas = 1});
    drill.SwitchToCopy(old_cluster_runs);
    drill.Work(15);
    drill.DeleteAndApply({.scope = Scope::kNamespace, .current_volumes = 0});
    ExpectOutcomes(drill, {"move: newest, from the store", "re-creation: newest, from the store"});
  }
}

TEST(RecreationTest, TwoMovesInARowNeedNoBaseBackup) {
  Drill drill(1, {.replicas = 1});
  drill.HoldBaseBackups(true);
  for (int move = 0; move < 2; ++move) {
    drill.SwitchToCopy(false);
    drill.Work(15);
  }
  drill.LoseAllVolumes();
  ExpectOutcomes(drill, {"total loss: newest, from the store"});
}

TEST(RecreationTest, TheSecondStoreSurvivesTheRegion) {
  Drill drill(1, {.replicas = 1, .copies = true});
  drill.LoseRegion();
  ExpectOutcomes(drill, {"loss of the region: newest, from the store"});
}

TEST(RecreationTest, PasswordsSurviveTheDeletionOfARelease) {
  Drill drill(1, {.replicas = 1, .archives = false, .authenticates = true});
  for (int order = 0; order < 5; ++order) drill.DeleteAndApply({.scope = Scope::kRelease});
  ExpectOutcomes(drill, {"re-creation: resumed"});
}

TEST(RecreationTest, PasswordsSurviveTheDeletionOfAProtectedRelease) {
  Drill drill(1, {.replicas = 1, .archives = false, .authenticates = true});
  drill.DeleteProtectedRelease();
  ExpectOutcomes(drill, {"refused deletion: resumed"});
}

TEST(DisastersTest, ARestoreWarnsOfNewerRetainedVolumes) {
  Drill drill(1, {.archives = false});
  drill.Work(15);
  drill.ChangeSpec({{"replicas", 1}});
  drill.LoseAllVolumes();
  ExpectOutcomes(drill, {"total loss: another state, with a warning"});
}

TEST(DisastersTest, TheFirstChoiceGivesTheNewestStateOrSaysWhyNot) {
  const std::map<std::string, int> per_hundred = {{"the store has what it owes", 50},
                                                  {"the first choice loses least", 20},
                                                  {"a stated loss is true", 20},
                                                  {"restore: exact", 10},
                                                  {"choice: Recover", 3},
                                                  {"old backups have expired", 3},
                                                  {"deleted EtcdBackups come back", 10},
                                                  {"re-creation: newest, from the store", 10}};
  RunSeeds(4, per_hundred, RunRandomDisasters);
}

TEST(DisastersTest, SeedsThatHaveFoundFaults) {
  const std::map<std::uint64_t, const char*> seeds = {
      {283224894, "the source of a rebuild had a slower clock than its own source"},
      {448123371, "the newest state is restored after a recovery has diverged from the store"},
      {720065, "the cache of the EtcdCluster is behind while its closing is stored"},
      {720089, "a side of a fork has no backup of its own"},
      {730437, "all volumes are lost just after a learner was added"},
      {740061, "kubectl replace drops the order of a restore"},
      {760041, "only a rehearsal has the writes of a damaged segment"},
      {770826, "a second store has only the folder of three restores ago"},
      {780150, "damage has left less of the original than of its recovery"},
      {810006, "a moved cluster is restored before it has stored anything"},
      {830108, "a resumed cluster has a backup of the revision that it inherited"},
      {850295, "a restore from another branch fails, and the next choice states its loss"},
      {920124, "the original of a copy stores its last writes after the move"}};
  for (const auto& [seed, situation] : seeds) {
    sim::Prng random(seed);
    const std::unique_ptr<Drill> drill = RunRandomDisasters(random);
    drill->AwaitAllMembers();
    EXPECT_EQ(drill->failure(), std::nullopt) << seed << ": " << situation;
  }
}

}  // namespace
}  // namespace quorate::op::disasters
