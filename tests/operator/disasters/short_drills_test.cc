// The shortest drills for mistakes that the operator or the backup engine has made, or could make.
//
// They expect no particular outcome, so only the oracle can fail them. Most have a planted bug that
// shows that it does (tests/mutants/bank.txt).
#include <gtest/gtest.h>

#include "tests/operator/disasters/run_drills.h"

namespace quorate::op::disasters {
namespace {

constexpr std::uint64_t kUntilRetentionRuns = (kKeptBackups + 1) * 60 + 10;  // seconds
constexpr Deletion kLossOfNamespace{.scope = Deletion::Scope::kNamespace, .current_volumes = 0};

void ExpectToPass(Drill& drill) {
  drill.AwaitAllMembers();
  EXPECT_FALSE(drill.is_over()) << drill.log() << "\nfailure: " << drill.failure().value_or("none");
}

TEST(ShortDrillTest, RetentionKeepsTheNewestBackups) {
  Drill drill(1, {.replicas = 1, .archives = false});
  drill.Work(kUntilRetentionRuns);
  drill.LoseAllVolumes();
  ExpectToPass(drill);
}

TEST(ShortDrillTest, RetentionLeavesTheArchiveRestorable) {
  Drill drill(1, {.replicas = 1});
  drill.Work(kUntilRetentionRuns);
  drill.LoseAllVolumes();
  ExpectToPass(drill);
}

// The third EtcdCluster knew only the first UID and its own.
TEST(ShortDrillTest, BackupsExpireAfterTwoReinstalls) {
  Drill drill(1, {.replicas = 1, .archives = false});
  for (int install = 0; install < 2; ++install) {
    drill.Work(130);
    drill.DeleteAndApply({});
  }
  drill.AwaitRetention();
  ExpectToPass(drill);
}

TEST(ShortDrillTest, BackupsExpireAfterRebuildsUnlessTheyAreRetained) {
  for (const bool archives : {false, true}) {
    Drill drill(1, {.replicas = 1, .archives = archives, .encrypts = true, .copies = true});
    drill.RetainScheduledBackup();
    for (int rebuild = 0; rebuild < 2; ++rebuild) {
      drill.Work(130);
      drill.Rebuild();
    }
    drill.AwaitRetention();
    ExpectOutcomes(drill, {"old backups have expired"});
  }
}

// Its schedule has the same name, and its origin is the folder of the original.
TEST(ShortDrillTest, ARehearsalDeletesNoBackupOfTheOriginal) {
  Drill drill(1, {.replicas = 1, .archives = false});
  drill.Work(kUntilRetentionRuns);
  drill.StartRehearsal(false);
  drill.SuspendSchedule();
  drill.TakeBackup();
  drill.ExpectNoExpiry(kUntilRetentionRuns);
  ExpectToPass(drill);
}

TEST(ShortDrillTest, DeletingTheEtcdBackupsOfAProtectedClusterLosesNothing) {
  Drill drill(1, {.replicas = 1, .copies = true});
  drill.Work(130);
  drill.DeleteBackupObjects();
  drill.AwaitRetention();
  ExpectOutcomes(drill, {"deleted EtcdBackups come back", "old backups have expired"});
}

TEST(ShortDrillTest, ALaggingSurvivorIsNotTheFirstChoice) {
  Drill drill(1, {});
  drill.Work(30);
  drill.LoseQuorum(15);
  ExpectToPass(drill);
}

TEST(ShortDrillTest, ARestoreStatesSinceWhenWritesAreLost) {
  Drill drill(1, {.replicas = 1, .archives = false});
  drill.Work(20);
  drill.LoseAllVolumes();
  ExpectToPass(drill);
}

TEST(ShortDrillTest, ARestoreNamesNewerVolumesOfRemovedMembers) {
  Drill drill(1, {.archives = false});
  drill.Work(15);
  drill.ChangeSpec({{"replicas", 1}});
  drill.LoseAllVolumes();
  ExpectToPass(drill);
}

// The store seemed ambiguous, and the old volumes were compared only with its oldest side.
TEST(ShortDrillTest, AClusterThatMovesBackDoesNotResumeOnItsOldVolumes) {
  for (const bool archives : {false, true}) {
    Drill drill(1, {.replicas = 1, .archives = archives});
    drill.CreatePeer(true);
    drill.MoveByHibernation({});
    drill.Work(15);
    drill.RecreateFromStore();
    drill.Work(15);
    drill.MoveByHibernation({});
    ExpectToPass(drill);
  }
}

// Its final backup has the old revision and a new time, which made it the first choice.
TEST(ShortDrillTest, TheDeletedSourceOfAMoveIsNotTheNewestCopy) {
  for (const bool archives : {false, true}) {
    Drill drill(1, {.replicas = 1, .archives = archives});
    drill.CreatePeer(true);
    drill.MoveByHibernation({});
    drill.Work(15);
    drill.DeletePeerCluster();
    drill.RecreateFromStore();
    ExpectToPass(drill);
  }
}

// Without an archive, a source that had no closing was taken to be running.
TEST(ShortDrillTest, TheVolumesOfARehearsalDoNotWinOverNewerBackups) {
  for (const bool continues : {false, true}) {
    for (const bool writes : {false, true}) {
      Drill drill(1, {.replicas = 1, .archives = false, .continues = continues});
      drill.TryMove(writes);
      drill.Work(15);
      drill.TakeBackup();
      drill.FailOver();
      ExpectToPass(drill);
    }
  }
}

TEST(ShortDrillTest, ARehearsalWithTheSameNameIsNotTheFirstChoice) {
  Drill drill(1, {.replicas = 1, .clock_skew = std::chrono::hours(1)});
  drill.StartRehearsal(true);
  drill.Work(15);
  drill.RecreateFromStore();
  ExpectToPass(drill);
}

// Volumes without a closing were taken to be current.
TEST(ShortDrillTest, RestoredVolumesAreComparedWithTheArchive) {
  for (const bool continues : {false, true}) {
    for (const bool with_objects : {false, true}) {
      Drill drill(1, {.replicas = 1, .continues = continues});
      drill.RollBackVolumes(with_objects, false);
      ExpectToPass(drill);
    }
  }
}

// The manifest of the first day gave an empty cluster beside a full store.
TEST(ShortDrillTest, OneManifestSurvivesTheLossOfItsNamespace) {
  for (const bool archives : {false, true}) {
    Drill drill(1, {.replicas = 1, .archives = archives, .continues = true});
    drill.DeleteAndApply(kLossOfNamespace);
    ExpectToPass(drill);
  }
}

TEST(ShortDrillTest, AClusterDoesNotStartEmptyWhileItsStoreIsDown) {
  Drill drill(1, {.replicas = 1, .continues = true});
  Deletion deletion = kLossOfNamespace;
  deletion.outage_seconds = 90;
  drill.DeleteAndApply(deletion);
  ExpectToPass(drill);
}

// The target found its own backups only through the offer in the source's folder.
TEST(ShortDrillTest, AMovedClusterNeedsNoObjectOfItsSource) {
  for (const bool archives : {false, true}) {
    Drill drill(1, {.replicas = 1, .archives = archives});
    drill.CreatePeer(false);
    drill.HandOver(false);
    drill.Work(15);
    drill.DeletePeerCluster();
    drill.ErasePeerFolder();
    drill.DeleteAndApply({.current_volumes = 0});
    ExpectToPass(drill);
  }
}

// The store still showed the cluster as stopped, so the copy waited for an approval.
TEST(ShortDrillTest, TheStagingCopyOfAWokenClusterResumes) {
  Drill drill(1, {.replicas = 1, .archives = false});
  drill.SuspendSchedule();  // a later backup would show that the cluster runs
  drill.HibernateAndWake({.has_final_backup = false});
  drill.TryMove(true);
  ExpectToPass(drill);
}

// The adoption had no fork yet, so its survivor could not be compared with the store.
TEST(ShortDrillTest, ASurvivorOfOutdatedVolumesIsNotTheFirstChoice) {
  Drill drill(1, {});
  drill.Work(20);
  drill.RestoreEarlierWrite();
  drill.Work(20);
  drill.DeleteAndApply({.current_volumes = 0, .old_volumes = 0b001, .outage_seconds = 6});
  ExpectToPass(drill);
}

// Its PVC had the revision of the closing, so the store's copy seemed to be contained in it.
TEST(ShortDrillTest, ALaggingSurvivorIsComparedWithTheStoreByItsOwnRevision) {
  Drill drill(1, {});
  drill.Work(20);
  drill.DeleteAndApply({.current_volumes = 0b001, .survivor_lag = 5, .outage_seconds = 22});
  drill.Work(40);
  ExpectToPass(drill);
}

}  // namespace
}  // namespace quorate::op::disasters
