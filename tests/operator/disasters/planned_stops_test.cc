// Planned stops and moves of three members whose clients never pause; drill.h has the checks.
#include <gtest/gtest.h>

#include "tests/operator/disasters/run_drills.h"

namespace quorate::op::disasters {
namespace {

TEST(PlannedStopTest, AHibernatedClusterWakesWithoutTheStore) {
  Drill drill(1, {});
  drill.HibernateAndWake({.outage_seconds = 10});
  drill.HibernateAndWake({.has_final_backup = false});
  ExpectOutcomes(drill, {"hibernation: resumed"});
}

TEST(PlannedStopTest, TheFinalBackupOfADeletionHasEveryWrite) {
  Drill drill(1, {.archives = false});
  for (const bool hibernates_first : {false, true})
    drill.DeleteWithFinalBackup(hibernates_first, 0);
  ExpectOutcomes(drill, {"deletion: newest, from the store"});
}

TEST(PlannedStopTest, ADeletionKeepsTheVolumesOnlyIfTheArchiveLacksWrites) {
  Drill cut_off(1, {.authenticates = true});
  cut_off.DeleteWithArchive(200);
  ExpectOutcomes(cut_off, {"deletion: resumed"});
  Drill archived(1, {.authenticates = true});
  archived.DeleteWithArchive(0);
  ExpectOutcomes(archived, {"deletion: newest, from the store"});
}

TEST(PlannedStopTest, TheCheckFailsIfMembersDoNotClose) {
  Drill drill(1, {.archives = false, .version = "0.5.0"});
  drill.DeleteWithFinalBackup(false, 0);
  EXPECT_TRUE(drill.failure().value_or("").ends_with("without a warning")) << drill.log();
}

TEST(PlannedStopTest, VolumesFromDifferentTimesContinueFromTheNewest) {
  Drill drill(1, {});
  drill.RestoreVolumeCopies(true);
  ExpectOutcomes(drill, {"restore of the volumes: resumed"});
}

TEST(MoveTest, TheArchiveOfAHibernatedClusterComesBeforeTheVolumesOfATrial) {
  Drill drill(1, {});
  drill.TryMove(false);
  drill.MoveByHibernation({.has_final_backup = false});
  ExpectOutcomes(drill, {"trial move: resumed", "move by hibernation: newest, from the store"});
}

TEST(MoveTest, AHibernationSaysThatTheStoreWasDown) {
  Drill drill(1, {});
  drill.CreatePeer(false);
  drill.MoveByHibernation({.has_final_backup = false, .outage_seconds = 100});
  ExpectOutcomes(drill, {"hibernation: the status says that the store lacks writes",
                         "move by hibernation: newest, from the store"});
}

TEST(MoveTest, AHandoverAsksBeforeItIgnoresTheWritesOfATrial) {
  Drill drill(1, {.archives = false});
  drill.TryMove(true);
  drill.HandOver(true);
  ExpectOutcomes(drill, {"choice: Restore", "handover: newest, from the store"});
}

TEST(MoveTest, AClusterMovesBackAndKeepsItsLaterWrites) {
  for (const bool has_same_namespace : {false, true}) {
    Drill drill(1, {});
    drill.CreatePeer(has_same_namespace);
    drill.HandOver(true);
    drill.HandOver(false);
    drill.DeleteWithFinalBackup(false, 0);
    ExpectOutcomes(drill, {"handover: newest, from the store", "deletion: newest, from the store"});
  }
}

TEST(MoveTest, AClusterThatReturnedByHibernationCanBeRecreated) {
  for (const bool has_same_namespace : {false, true}) {
    Drill drill(1, {.archives = false});
    drill.CreatePeer(has_same_namespace);
    drill.HandOver(true);
    drill.MoveByHibernation({});
    drill.RestoreVolumeCopies(false);  // this deletes the volumes from before the handover
    drill.DeleteWithFinalBackup(false, 0);
    ExpectOutcomes(drill, {"deletion: newest, from the store"});
  }
}

TEST(MoveTest, AnAbortLeavesOneSideThatAcceptsWrites) {
  Drill drill(1, {.archives = false});
  drill.CreatePeer(false);
  drill.AbortHandover(true, 1);
  drill.AbortHandover(false, 12);
  drill.AbortHandover(true, 12);
  ExpectOutcomes(drill, {"abort: resumed", "choice: Reopen", "late abort: newest, from the store"});
}

TEST(MoveTest, OldManifestsStartOnlyTheTarget) {
  Drill drill(1, {});
  drill.CreatePeer(false);
  drill.HandOver(true);
  drill.RevertSource(false);
  drill.RevertSource(true);
  drill.ReopenSource();
  drill.DeleteAndApply({.outage_seconds = 100'000});
  ExpectOutcomes(drill, {"old manifest: the source stays stopped", "two writers, as approved",
                         "re-creation: resumed"});
}

TEST(MoveTest, ARecreatedSourceWarnsOfATargetWithItsName) {
  Drill drill(1, {});
  drill.CreatePeer(true);
  drill.HandOver(false);
  drill.RevertSource(true);
  ExpectOutcomes(drill, {"old manifest: the source stays stopped"});
}

TEST(MoveTest, ATargetThatWasRestoredSinceResumesOnItsVolumes) {
  Drill drill(1, {.archives = false});
  drill.CreatePeer(false);
  drill.MoveByHibernation({});
  drill.DeleteWithFinalBackup(false, 0);
  drill.RestoreVolumeCopies(false);
  ExpectOutcomes(drill, {"restore of the volumes: resumed"});
}

void CauseMove(Drill& drill, sim::Prng& random, const PlannedStop& stop) {
  if (random.Chance(200)) drill.TryMove(random.Chance(500));
  if (random.Chance(300)) return drill.MoveByHibernation(stop);
  const bool target_first = random.Chance(600);
  if (random.Chance(300)) return drill.AbortHandover(target_first, random.Below(10));
  drill.HandOver(target_first, stop.outage_seconds);
  if (random.Chance(400)) drill.RevertSource(random.Chance(500));
}

void CauseEvent(Drill& drill, sim::Prng& random, const DrillOptions& options) {
  const PlannedStop stop{.has_final_backup = !options.archives || random.Chance(500),
                         .outage_seconds = random.Chance(250) ? 5 + random.Below(40) : 0};
  const std::uint64_t percent = random.Below(100);
  if (percent < 50) return CauseMove(drill, random, stop);
  if (percent < 60) return drill.HibernateAndWake(stop);
  if (percent < 72) return drill.DeleteWithFinalBackup(random.Chance(300), stop.outage_seconds);
  if (percent < 80) return drill.RestoreVolumeCopies(random.Chance(500));
  if (percent < 90) return drill.DeleteAndApply({.outage_seconds = stop.outage_seconds});
  if (percent < 93) return drill.LoseQuorum(random.Below(12));
  if (percent < 97) return drill.FailOver();
  drill.RecreateFromStore();
}

TEST(PlannedStopTest, EveryAcknowledgedWriteIsServed) {
  const std::map<std::string, int> per_hundred = {
      {"handover: newest, from the store", 20},
      {"move by hibernation: newest, from the store", 10},
      {"hibernation: resumed", 10}};
  RunSeeds(2, per_hundred, [](sim::Prng& random) {
    const DrillOptions options{.archives = random.Chance(750),
                               .encrypts = random.Chance(400),
                               .authenticates = random.Chance(300),
                               .copies = random.Chance(200),
                               .has_mishaps = random.Chance(500),
                               .continues = random.Chance(500),
                               .clock_skew = ChooseSkew(random)};
    auto drill = std::make_unique<Drill>(random.Next(), options);
    drill->CreatePeer(random.Chance(300));
    for (int event = 0; event < 4 && !drill->is_over(); ++event)
      CauseEvent(*drill, random, options);
    return drill;
  });
}

}  // namespace
}  // namespace quorate::op::disasters
