// The archiver when members, the store or its keys misbehave.
#include <gmock/gmock.h>

#include "backup/snapshot/object_names.h"
#include "tests/backup/engine/backup_world.h"

namespace quorate::backup {
namespace {

using std::chrono::seconds;
using testing::HasSubstr;

class ArchiverFaultsTest : public testing::Test {
 protected:
  void SetUp() override {
    world_.Play({[&] { world_.Backup(); }, [&] { world_.Write(2); }, [] {}});
  }
  // Runs the steps, and then lets this much time pass with the same archiver.
  void PlayAndWait(std::vector<BackupWorld::Step> steps, seconds wait) {
    steps.insert(steps.end(), static_cast<std::size_t>(wait / world_.pause), [] {});
    world_.Play(steps);
  }

  BackupWorld world_;
};

TEST_F(ArchiverFaultsTest, SwitchesAwayFromAPartitionedMember) {
  PlayAndWait(
      {[&] { world_.cluster.cut_off = world_.cluster.watched(); }, [&] { world_.Write(5); }},
      seconds(24));
  EXPECT_NE(world_.cluster.watched(), world_.cluster.cut_off);
  EXPECT_EQ(world_.Restore({.revision = 8}).state, world_.cluster.current().StateAt(8));
}

TEST_F(ArchiverFaultsTest, KeepsArchivingInAWriteOnceBucket) {
  world_.bucket.write_once = true;
  int lost_responses = 1;
  world_.bucket.fault = [&](Request request, const std::string& key) -> Status {
    const bool lost =
        request == Request::kPutAnswer && archive::ParseSegmentName(snapshot::NameIn(key));
    return lost && lost_responses-- > 0 ? Status(Error{Code::kUnavailable, "500"}) : Status();
  };
  PlayAndWait({[&] { world_.Write(1); }, [] {}, [] {}, [] {}, [] {}, [&] { world_.Write(1); }},
              seconds(400));
  EXPECT_EQ(world_.progress.problem, "");
  EXPECT_EQ(world_.Restore({.time = world_.Now() - seconds(45)}).revision, 5);
}

TEST_F(ArchiverFaultsTest, ExitsWhenTheStoreRejectsItsCredentialsForMinutes) {
  std::optional<snapshot::ArchiveTime> ended;
  const snapshot::ArchiveTime begin = world_.Now();
  std::vector<BackupWorld::Step> steps(100, [&] {
    world_.bucket.fault = [](Request, const std::string&) {
      return Status(Error{Code::kPermissionDenied, "ExpiredToken"});
    };
    if (!ended && !world_.archiver_result.ok()) ended = world_.Now();
  });
  world_.Play(steps);
  ASSERT_TRUE(ended);
  EXPECT_GT(*ended - begin, std::chrono::minutes(5));
}

TEST_F(ArchiverFaultsTest, FollowsAKeyThatIsReplacedUnderItsName) {
  world_.SetKey("k");
  std::optional<bool> needed;
  std::vector<BackupWorld::Step> steps = {[&] { world_.Backup(); }, [&] { world_.Write(2); }};
  steps.insert(steps.end(), 4, [] {});
  steps.insert(steps.end(), {[&] { world_.SetKey("k"); }, [&] { world_.Write(2); }});
  steps.insert(steps.end(), 4, [&] { needed = world_.progress.needs_base_backup; });
  steps.insert(steps.end(), {[&] { world_.Backup(); }, [&] { world_.Write(2); }});
  PlayAndWait(steps, seconds(40));
  EXPECT_EQ(needed, true);
  EXPECT_EQ(world_.progress.needs_base_backup, false);
  EXPECT_EQ(world_.Restore({.revision = 9}).state, world_.cluster.current().StateAt(9));
  EXPECT_EQ(world_.Restore({.revision = 5}).reason, "KeyMissing");
}

TEST_F(ArchiverFaultsTest, AsksForABaseBackupUnderANewKey) {
  world_.SetKey("k1");
  world_.Play({[&] { world_.Backup(); }, [&] { world_.Write(1); }, [] {}});
  world_.Wait(seconds(20));
  EXPECT_EQ(world_.progress.needs_base_backup, false);
  world_.SetKey("k2");
  world_.Wait(seconds(20));
  EXPECT_EQ(world_.progress.needs_base_backup, true);
}

TEST_F(ArchiverFaultsTest, ARestoreReportsChangedUsersImmediately) {
  EXPECT_FALSE(world_.Restore({.revision = 3}).users_changed);
  PlayAndWait({[] {}, [&] { ++world_.cluster.auth_revision; }, [&] { world_.Write(1); }},
              seconds(16));
  EXPECT_TRUE(world_.Restore({.revision = 4}).users_changed);
}

TEST_F(ArchiverFaultsTest, ATimeDuringAnOutageIsNeitherAdvertisedNorRestored) {
  world_.archiver_off = true;
  snapshot::ArchiveTime during_outage;
  PlayAndWait({[&] { world_.Write(1); }, [&] { during_outage = world_.Now(); }}, seconds(20));
  world_.archiver_off = false;
  world_.Wait(seconds(20));
  EXPECT_THAT(world_.Restore({.time = during_outage}).message,
              HasSubstr("the archiver was not running from"));
  const archive::UntimedSpan span = world_.Ranges().at(0).untimed.at(0);
  EXPECT_TRUE(span.from < during_outage && during_outage < span.until);
  // The refusal names the outage, and the alternatives that it offers can be restored.
  EXPECT_THAT(world_.Restore({.time = during_outage}).message,
              HasSubstr(snapshot::ToText(span.from) + " to " + snapshot::ToText(span.until)));
  EXPECT_EQ(world_.Restore({.time = span.from}).revision, 3);
  EXPECT_EQ(world_.Restore({.time = span.until}).revision, 4);
  EXPECT_EQ(world_.Restore({.revision = 4}).reason, "");
}

TEST_F(ArchiverFaultsTest, ResumesWithoutListingTheWholeArchive) {
  const std::int64_t segments = 50000;
  for (std::int64_t revision = 4; revision < segments; ++revision) {
    const archive::SegmentHead head{0xc0, 1, revision, revision, world_.Now(), world_.Now()};
    world_.bucket.objects[archive::KeyOf(BackupWorld::kFolder, head)] = "";
  }
  world_.bucket.listed = 0;
  const auto resumed = archive::ResumeLine(world_.store, BackupWorld::kFolder, {},
                                           {0xc0, 2, segments + 5, world_.Now()}, {});
  EXPECT_EQ(resumed.value().position.value().last, segments - 1);
  EXPECT_LT(world_.bucket.listed, 1100U);
}

TEST_F(ArchiverFaultsTest, ArchivesWhileAnotherThreadListsTheStore) {
  std::vector<std::unique_ptr<objectstore::ObjectStore>> handles;
  handles.push_back(std::make_unique<MemoryStore>(world_.bucket));
  archive::StorePool pool(std::move(handles));
  std::promise<void> release;
  [[maybe_unused]] auto slow =
      pool.Submit([&](objectstore::ObjectStore&) { release.get_future().wait(); });
  world_.options.pool = &pool;
  std::vector<BackupWorld::Step> steps = {[&] { world_.Write(1); }, [] {}, [] {}, [] {}, [] {}};
  steps.emplace_back([&] {
    EXPECT_EQ(world_.progress.revision, 4);
    EXPECT_FALSE(world_.progress.ranges);
    release.set_value();
    pool.Submit([](objectstore::ObjectStore&) {}).wait();
  });
  PlayAndWait(steps, seconds(16));
  EXPECT_EQ(world_.progress.ranges.value().at(0).last, 4);
}

}  // namespace
}  // namespace quorate::backup
