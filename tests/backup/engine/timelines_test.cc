// Restores after the cluster's history has branched.
#include <gmock/gmock.h>

#include "backup/archive/archive_orphans.h"
#include "backup/archive/archive_report.h"
#include "backup/archive/copy_archive.h"
#include "backup/archive/restore_plan.h"
#include "backup/contract/failure.h"
#include "backup/snapshot/earlier_cluster.h"
#include "tests/backup/engine/backup_world.h"

namespace quorate::backup {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

class TimelinesTest : public testing::Test {
 protected:
  // The archive has revision 6. A backup has 16, which the recovery from a member with 6 loses.
  // Then come revisions 7 to 9, and later 10 to 29, of the new history.
  void LoseTheBackedUpChanges(bool announce) {
    world_.Play({[&] { world_.Backup(); }, [&] { world_.Write(5); }, [] {}});
    world_.archiver_off = true;
    world_.Play({[&] { world_.Write(10); }, [&] { lost_backup_ = world_.Backup(); },
                 [&] { world_.cluster.Stop(); }, [&] { world_.cluster.Recover(6); }});
    world_.archiver_off = false;
    if (announce) world_.Announce();
    world_.Play({[&] { world_.Write(3); }, [&] { after_recovery_ = world_.Now(); }, [] {}, [] {},
                 [&] { world_.Write(20); }, [] {}});
  }

  BackupWorld world_;
  std::string lost_backup_;
  snapshot::ArchiveTime after_recovery_;
};

TEST_F(TimelinesTest, ATimeAfterARecoveryNeverGivesTheLostHistory) {
  LoseTheBackedUpChanges(/*announce=*/true);
  EXPECT_EQ(world_.Restore({.time = after_recovery_}).state, world_.cluster.current().StateAt(9));
  EXPECT_EQ(world_.Restore({.time = after_recovery_}, lost_backup_).reason, "TimelineMismatch");
  // Earlier releases stored no fork markers.
  std::erase_if(world_.bucket.objects, [](const auto& object) {
    return object.first.find("/fork-") != std::string::npos;
  });
  const Outcome refused = world_.Restore({.time = after_recovery_});
  EXPECT_EQ(refused.reason, "BackupNotFound");
  EXPECT_THAT(refused.message, HasSubstr("no complete backup on timeline t1"));
  const Outcome named = world_.Restore({.time = after_recovery_}, lost_backup_);
  EXPECT_EQ(named.reason, "TimelineMismatch");
  EXPECT_THAT(named.message, HasSubstr("the cluster was on timeline t1"));
}

TEST_F(TimelinesTest, TheArchiverDetectsAnUnrecordedRecovery) {
  LoseTheBackedUpChanges(/*announce=*/false);
  EXPECT_THAT(world_.notes, HasSubstr("recovered without its last changes"));
  EXPECT_EQ(world_.Restore({.time = after_recovery_}).reason, "BackupNotFound");
  EXPECT_EQ(world_.progress.needs_base_backup, true);
}

TEST_F(TimelinesTest, OnlyACompactionExplainsThatARevisionLacksArchivedChanges) {
  for (const bool recovers : {false, true}) {
    BackupWorld world;
    ModelCluster& cluster = world.cluster;
    world.Play({[&] { world.Backup(); },
                [&] {
                  cluster.Write({{"a", "1"}});
                },
                [&] {
                  cluster.Write({{"a", ""}, {"b", "1"}});
                },
                [] {}});
    if (recovers) {
      cluster.Recover(2);
      cluster.Write({{"a", ""}});
    } else {
      cluster.Compact(3);
    }
    world.Play({[&] { world.Write(1); }, [] {}});
    const Outcome newest = world.Restore({.newest = true});
    EXPECT_EQ(newest.reason, recovers ? "BackupNotFound" : "") << newest.message;
    EXPECT_EQ(world.progress.needs_base_backup, recovers);
  }
}

// An archiver of 0.2.0 stayed on its line, and so does one that comes back too late to notice.
TEST_F(TimelinesTest, ALostBackupIsNotMixedWithTheArchiveOfTheNewHistory) {
  world_.Play({[&] { world_.Backup(); }, [&] { world_.Write(5); }, [] {}});
  world_.archiver_off = true;
  world_.Play({[&] { world_.Write(10); }, [&] { world_.Backup(); },
               [&] { world_.cluster.Recover(6); }, [&] { world_.Write(20); }});
  world_.archiver_off = false;
  world_.Wait(seconds(20));
  EXPECT_EQ(world_.Restore({.time = world_.progress.complete_until}).reason, "TimelineMismatch");
  EXPECT_EQ(world_.Restore({.revision = 20}).reason, "TimelineMismatch");
}

TEST_F(TimelinesTest, ARevisionOnTwoTimelinesIsAmbiguous) {
  world_.Play({[&] { world_.Backup(); }, [&] { world_.Write(10); }, [] {},
               [&] { world_.cluster.Recover(6); }, [&] { world_.Announce(); },
               [&] { world_.Backup(); }, [&] { world_.Write(10); }, [] {}});
  const Outcome both = world_.Restore({.revision = 9});
  EXPECT_EQ(both.reason, "AmbiguousSource");
  EXPECT_THAT(both.message,
              testing::AllOf(HasSubstr("timeline initial"), HasSubstr("timeline t1")));
  for (const Era& era : world_.cluster.eras()) {
    EXPECT_EQ(world_.Restore({9, std::nullopt, era.timeline}).state, era.StateAt(9));
  }
  EXPECT_EQ(world_.Restore({.revision = 15}).timeline, "t1") << "only one has it";
}

// The fork and the backup of one timeline counted as two histories.
TEST_F(TimelinesTest, ARestoredTimelineThatEndsWithoutAChangeIsNotAmbiguous) {
  world_.Play({[&] { world_.Backup(); }, [&] { world_.Write(5); }, [] {},
               [&] { world_.cluster.Restore(0, 3, "ns/db/u/deleted"); }, [] {},
               [&] { world_.Announce(); }, [&] { world_.Backup(); },
               [&] { world_.cluster.Stop(); }});
  const std::int64_t start = world_.cluster.current().revision();
  world_.Play({[&] { world_.cluster.Recover(start); }, [&] { world_.Write(3); }, [] {},
               [&] { world_.Announce(); }, [] {}});
  const Outcome restored = world_.Restore({start, std::nullopt, "t1"});
  EXPECT_EQ(restored.message, "");
  EXPECT_EQ(restored.state, world_.cluster.eras().front().StateAt(3));
}

TEST_F(TimelinesTest, TheArchiverAsksForABaseBackupUntilItHasOne) {
  world_.Play({[&] { world_.Backup(); }, [&] { world_.Write(5); }, [] {},
               [&] { world_.cluster.Restore(0, 3); }, [&] { world_.Announce(); }, [] {}, [] {}});
  EXPECT_EQ(world_.progress.needs_base_backup, true);
  std::string base;
  world_.Play({[] {}, [&] { base = world_.Backup(); }, [] {}, [] {}, [] {}, [] {}, [] {}, [] {}});
  EXPECT_THAT(
      archive::ToJson(world_.progress, world_.Now()),
      testing::AllOf(HasSubstr(R"("timeline":"t1","needsBaseBackup":false)"),
                     HasSubstr(R"("timeline":"initial","firstRevision":1,"lastRevision":6)"),
                     HasSubstr(R"("lastBackup":")" + base)));
  EXPECT_EQ(snapshot::Find(world_.store, base)->manifest.timeline, "t1");
}

TEST_F(TimelinesTest, TheArchiverReportsItsRangesWhileTheClusterIsDown) {
  world_.Play({[&] { world_.Backup(); }, [&] { world_.Write(5); }, [&] { world_.cluster.Stop(); }});
  world_.progress = {};
  world_.Wait(seconds(8));
  ASSERT_EQ(world_.progress.ranges.value_or(std::vector<archive::RecoveryRange>()).size(), 1U);
  EXPECT_EQ(world_.progress.ranges->front().last, 6);
}

TEST_F(TimelinesTest, RecordsAreCopiedWithTheArchiveAndDeletedWithTheLastBackup) {
  world_.options.manifests = "{}";
  LoseTheBackedUpChanges(/*announce=*/true);
  Bucket second_bucket;
  MemoryStore copy(second_bucket);
  codec::RateLimiter limiter(0, world_.clock, [](std::chrono::milliseconds) { return false; });
  ASSERT_TRUE(archive::CopyArchive(world_.store, BackupWorld::kFolder, copy, limiter).ok());
  const std::vector<snapshot::Entry> entries = snapshot::List(world_.store, "").value();
  for (const snapshot::Entry& entry : entries) {
    ASSERT_TRUE(snapshot::Delete(world_.store, entry.location).ok());
  }
  EXPECT_EQ(second_bucket.objects, world_.bucket.objects);
  ASSERT_TRUE(archive::DeleteOrphans(world_.store, lost_backup_, world_.Now(), true).ok());
  EXPECT_THAT(world_.bucket.objects, testing::IsEmpty());
}

TEST_F(TimelinesTest, ARestoreDetectsNewerData) {
  std::string base;
  world_.Play({[&] { base = world_.Backup(); }, [&] { world_.Write(5); }, [] {}});
  archive::RestorePoint point{"c0", "initial", 1,
                              snapshot::CreatedAt(*snapshot::Find(world_.store, base))};
  const auto newest =
      archive::ResolveNewest(*archive::ReadContents(world_.store, "ns/db"), world_.Now());
  const auto newer = archive::NewerThan(point, newest);
  ASSERT_TRUE(newer);
  EXPECT_EQ(world_.Restore({.revision = newer->last}, newer->last_backup).revision, 6);
  point.revision = 6;
  EXPECT_FALSE(archive::NewerThan(point, newest));
}

// The manifests were applied to a new Kubernetes, and the cluster started empty.
TEST(ClusterLineageTest, LatestDoesNotChooseAClusterThatStartedEmpty) {
  Bucket bucket;
  MemoryStore store(bucket);
  int day = 10;
  const auto put = [&](const std::string& uid, const std::string& id, std::int64_t revision) {
    snapshot::Manifest manifest;
    manifest.created = "2020-01-" + std::to_string(++day) + "T00:00:00Z";
    manifest.cluster_id = id;
    manifest.name_space = "ns";
    manifest.cluster_name = "db";
    manifest.cluster_uid = uid;
    manifest.revision = revision;
    bucket.objects["ns/db/" + uid + "/2-" + std::to_string(day) + "/manifest.json"] =
        snapshot::ToJson(manifest);
    return manifest;
  };
  put("old", "a", 500);
  EXPECT_FALSE(snapshot::FindEarlierCluster(store, put("adopted", "a", 500)).value());
  EXPECT_EQ(snapshot::Find(store, "ns/db/latest")->manifest.cluster_uid, "adopted");
  EXPECT_EQ(snapshot::FindEarlierCluster(store, put("empty", "b", 1)).value()->location,
            "ns/db/adopted/2-12");
  const Error refused = snapshot::Find(store, "ns/db/latest").error();
  EXPECT_EQ(failure::ReasonOf(refused), "AmbiguousSource");
  EXPECT_THAT(refused.message, HasSubstr("specify ns/db/adopted/latest or ns/db/empty/latest"));
  EXPECT_TRUE(snapshot::Find(store, "ns/db/empty/latest").ok());
  put("restored", "c", 1'000'000'500);
  EXPECT_EQ(snapshot::Find(store, "ns/db/latest")->manifest.cluster_uid, "restored");
}

TEST(TimelineContractTest, ReadsWhatItWritesAndRefusesBadInput) {
  const std::vector<backup_contract::Timeline> timelines = {
      {"2-9f", "initial", "Restore", "2026-12-24T00:00:00Z", 42, "ns/db/u/b"},
      {.id = "3", .start = "2026-12-25T00:00:00Z"}};
  EXPECT_EQ(backup_contract::ParseTimelines(FormatTimelines(timelines)).value(), timelines);
  for (const char* bad : {"", "{}", "[1]", R"([{"id":"../x","start":"s"}])", R"([{"id":"x"}])",
                          R"([{"id":"x","start":"s","branchRevision":"1"}])"}) {
    EXPECT_FALSE(backup_contract::ParseTimelines(bad).ok()) << bad;
  }
}

TEST(ArchiveMetricsTest, ARestoredClustersRevisionIsExact) {
  archive::ArchiveProgress progress;
  progress.revision = 3'000'000'481;
  progress.segments = 2;
  const std::string text = archive::ToMetrics(progress, {}, std::nullopt);
  EXPECT_THAT(text, testing::HasSubstr(" gauge\nquorate_archive_revision 3000000481\n"));
  EXPECT_THAT(text, testing::HasSubstr(" counter\nquorate_archive_segments_total 2\n"));
}

}  // namespace
}  // namespace quorate::backup
