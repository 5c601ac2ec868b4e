// What returns to a versioned bucket, and that no restore is wrong afterwards.
#include "backup/archive/undelete.h"

#include <gmock/gmock.h>

#include <random>

#include "backup/snapshot/damage.h"
#include "tests/backup/engine/backup_world.h"
#include "tests/support/seed.h"

namespace quorate::backup {
namespace {

// VersionedWorld: keeps the last version of what is deleted from a BackupWorld's bucket.
class VersionedWorld : public BackupWorld {
 public:
  VersionedWorld() {
    bucket.fault = [this](Request request, const std::string& key) {
      if (request == Request::kPutAnswer) versions_[key] = {{key, Now()}, bucket.objects.at(key)};
      if (request == Request::kDelete && bucket.objects.contains(key))
        versions_.at(key).object.deleted = Now();
      return Status();
    };
  }
  void Archive(int revisions) {
    Play({[] {}, [&] { Write(revisions); }, [] {}});
  }
  // Returns a time just before the deletion.
  snapshot::ArchiveTime DeleteAll(const std::string& part = "") {
    clock.Advance(pause);
    const snapshot::ArchiveTime before = Now();
    const std::vector<objectstore::ObjectInfo> objects = store.List("").value();
    for (const objectstore::ObjectInfo& object : objects) {
      if (object.key.find(part) != std::string::npos) store.Delete(object.key).value();
    }
    clock.Advance(pause);
    return before;
  }
  void ExpireData(const std::string& key) { versions_.at(key).object.written.reset(); }
  archive::UndeletePlan Undelete(std::optional<objectstore::Instant> since = {},
                                 std::size_t objects_max = SIZE_MAX) {
    archive::UndeletePlanner planner(since);
    for (const auto& [key, version] : versions_) planner.Add(version.object);
    archive::UndeletePlan plan = planner.Finish();
    for (const auto& step : plan.steps) {
      for (const objectstore::VersionedObject& object : step) {
        if (objects_max-- == 0) return plan;
        bucket.objects[object.key] = versions_.at(object.key).bytes;
        versions_.at(object.key).object.deleted.reset();
      }
    }
    return plan;
  }
  // Returns whether the restore has succeeded.
  bool ExpectNewestOrFailure() {
    const Outcome outcome = Restore({.newest = true}, "ns/db");
    if (!outcome.reason.empty()) return false;
    EXPECT_EQ(outcome.revision, cluster.current().revision());
    EXPECT_EQ(outcome.state, cluster.current().StateAt(cluster.current().revision()));
    return true;
  }

 private:
  struct Version {
    objectstore::VersionedObject object;
    std::string bytes;
  };
  std::map<std::string, Version> versions_;
};

class UndeleteTest : public testing::Test {
 protected:
  // Two backups, and an archive with two timelines.
  void SetUp() override {
    first_ = world_.Backup();
    world_.Archive(3);
    second_ = world_.Backup();
    world_.Archive(3);
    world_.clock.Advance(world_.pause);
    world_.cluster.Restore(0, 6, second_);
    world_.Announce();
    for (int i = 0; i < 3; ++i) world_.Archive(3);
  }

  VersionedWorld world_;
  std::string first_;
  std::string second_;
};

TEST_F(UndeleteTest, SinceLeavesOutExpiredBackups) {
  snapshot::Delete(world_.store, first_).value();
  const auto before = world_.bucket.objects;
  const auto since = world_.DeleteAll();
  EXPECT_FALSE(world_.ExpectNewestOrFailure());
  EXPECT_EQ(world_.Undelete(since).earlier.backups, 1U);
  EXPECT_EQ(world_.bucket.objects, before);
  EXPECT_TRUE(world_.ExpectNewestOrFailure());
  EXPECT_EQ(world_.Undelete().folders.at(BackupWorld::kFolder).backups, 1U);
  EXPECT_TRUE(world_.ExpectNewestOrFailure());
}

TEST_F(UndeleteTest, ALateSinceStillBringsTheRecordsAndTheLaterSegments) {
  world_.store.Put("ns/db/handovers/move-1.withdrawal.json", "{}").value();
  world_.store.Put("ns/db/u/kept/" + first_.substr(first_.rfind('/') + 1), "Retain").value();
  const auto before = world_.bucket.objects;
  for (const char* part : {"/handovers/", "/kept/", "/timelines/", "-2/", "/manifest.json"})
    world_.DeleteAll(part);
  world_.DeleteAll("/timeline-");
  world_.Undelete(world_.DeleteAll());
  EXPECT_EQ(world_.bucket.objects, before);
}

TEST_F(UndeleteTest, DamageMarkersAndOtherObjectsStayDeleted) {
  const auto before = world_.bucket.objects;
  snapshot::RecordDamage(world_.store, BackupWorld::kFolder, second_);
  ASSERT_GT(world_.bucket.objects.size(), before.size());
  snapshot::ClearDamage(world_.store, BackupWorld::kFolder, second_);
  for (const char* key : {"quorate-check-1", "ns/db/u/quorate-check-2", "reports/salaries.json"})
    world_.store.Put(key, "x").value();
  world_.DeleteAll();
  world_.Undelete();
  EXPECT_EQ(world_.bucket.objects, before);
}

TEST_F(UndeleteTest, AnObjectWithoutDataIsReported) {
  world_.DeleteAll();
  world_.ExpireData(first_ + "/snapshot.db.zst");
  EXPECT_EQ(world_.Undelete().expired.objects, 1U);
  EXPECT_TRUE(world_.ExpectNewestOrFailure());
}

TEST_F(UndeleteTest, AnInterruptionNeverLeavesAnOlderStateAsTheNewest) {
  const auto before = world_.bucket.objects;
  for (std::size_t done = 0; done < before.size(); ++done) {
    const auto since = world_.DeleteAll();
    world_.Undelete(since, done);
    world_.ExpectNewestOrFailure();
    world_.Undelete(since);
    ASSERT_EQ(world_.bucket.objects, before) << done;
  }
}

// The archiver finds an empty bucket, and starts a later timeline of the same cluster ID in line 1.
TEST_F(UndeleteTest, AnEarlierTimelineDoesNotJoinALineThatWasStartedSince) {
  world_.clock.Advance(world_.pause);
  world_.cluster.Recover(world_.cluster.current().revision() - 4);
  world_.Announce();
  world_.Backup();
  world_.Archive(3);
  world_.DeleteAll();
  world_.Backup();
  world_.Archive(3);
  EXPECT_GT(world_.Undelete().replaced.segments, 0U);
  EXPECT_TRUE(world_.ExpectNewestOrFailure());
  world_.Archive(3);
  EXPECT_TRUE(world_.ExpectNewestOrFailure());
}

void PlayRandomHistory(VersionedWorld& world, std::mt19937_64& random) {
  std::string backup = world.Backup();
  for (int step = 0; step < 8; ++step) {
    world.Archive(2);
    const std::uint64_t event = random() % 7;
    if (event == 0) {
      snapshot::Delete(world.store, std::exchange(backup, world.Backup())).value();
    } else if (event == 1) {
      world.DeleteAll();
      backup = world.Backup();
    } else if (event == 4) {  // the archiver keeps running
      world.Play({[] {}, [&] { world.DeleteAll(); }, [&] { world.Write(2); }, [] {},
                  [&] { backup = world.Backup(); }, [] {}});
    } else if (event <= 3) {
      world.clock.Advance(world.pause);
      const std::int64_t revision = world.cluster.current().revision() - 1;
      if (event == 2) world.cluster.Restore(world.cluster.eras().size() - 1, revision, backup);
      if (event == 3) world.cluster.Recover(revision);
      world.Announce();
      backup = world.Backup();
    }
  }
  world.Archive(2);
}

TEST(UndeleteHistoriesTest, EveryRestoreIsRightAfterEverythingHasReturned) {
  int newest = 0;
  int points = 0;
  constexpr int kSeeds = 40;
  for (std::uint64_t seed = test::FirstSeed(); seed < test::FirstSeed() + kSeeds; ++seed) {
    SCOPED_TRACE("replay with QUORATE_SEED=" + std::to_string(seed));
    std::mt19937_64 random(seed);
    VersionedWorld world;
    PlayRandomHistory(world, random);
    if (random() % 2 == 0) world.DeleteAll();
    world.Undelete();
    if (random() % 2 == 0) world.Archive(2);
    newest += world.ExpectNewestOrFailure() ? 1 : 0;
    for (const Era& era : world.cluster.eras()) {
      for (const std::int64_t revision : {era.revision() - 1, era.revision()}) {
        const Outcome outcome = world.Restore({revision, std::nullopt, era.timeline});
        if (!outcome.reason.empty()) continue;
        ++points;
        EXPECT_EQ(outcome.state, era.StateAt(revision)) << era.timeline << " " << revision;
      }
    }
  }
  EXPECT_EQ(newest, kSeeds);
  EXPECT_GE(points, 3 * kSeeds);
}

}  // namespace
}  // namespace quorate::backup
