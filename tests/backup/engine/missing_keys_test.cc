// Recovery ranges contain only points that the available encryption keys can restore.
#include <gmock/gmock.h>

#include <utility>

#include "tests/backup/engine/backup_world.h"

namespace quorate::backup {
namespace {

using Revisions = std::vector<std::pair<std::int64_t, std::int64_t>>;  // first and last of ranges

class MissingKeysTest : public testing::Test {
 protected:
  void SetUp() override {
    world_.SetKey("a");
    world_.Backup();  // revision 1
    Archive(2);       // 2 and 3
  }

  // Writes revisions while a new archiver runs.
  void Archive(int revisions) {
    world_.Play({[] {}, [&] { world_.Write(revisions); }, [] {}});
  }
  void Destroy(const std::string& key) { ASSERT_TRUE(world_.keys_disk.Remove("keys/" + key).ok()); }

  // Returns the ranges in the archiver's status, after restoring every revision and both ends.
  Revisions Advertised() {
    Revisions advertised;
    for (const archive::RecoveryRange& range : world_.progress.ranges.value()) {
      advertised.emplace_back(range.first, range.last);
      for (std::int64_t revision = range.first; revision <= range.last; ++revision) {
        EXPECT_EQ(world_.Restore({.revision = revision}).message, "") << revision;
      }
      EXPECT_EQ(world_.Restore({.time = range.from}).message, "");
      EXPECT_EQ(world_.Restore({.time = range.until}).message, "");
    }
    Revisions listed;
    for (const archive::RecoveryRange& range : world_.Ranges()) {
      listed.emplace_back(range.first, range.last);
    }
    EXPECT_EQ(listed, advertised) << "`backup moments` disagrees with the archiver";
    return advertised;
  }
  Revisions AdvertisedAfterRestart() {
    world_.Wait(std::chrono::seconds(20));
    return Advertised();
  }

  BackupWorld world_;
};

TEST_F(MissingKeysTest, ARangeEndsBeforeSegmentsWhoseKeyIsGone) {
  world_.SetKey("b");
  Archive(2);
  world_.SetKey("c");
  world_.Backup();  // 5
  Archive(2);
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{1, 7}}));
  Destroy("b");
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{1, 3}, {5, 7}}));
  EXPECT_EQ(world_.Restore({.revision = 4}).reason, "KeyMissing");

  // Earlier releases stored no key-change markers.
  EXPECT_EQ(std::erase_if(
                world_.bucket.objects,
                [](const auto& object) { return object.first.find("/key-") != std::string::npos; }),
            2U);
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{1, 3}, {5, 7}}));
}

TEST_F(MissingKeysTest, FindsAKeyThatWasUsedOnlyBriefly) {
  world_.SetKey("b");
  Archive(1);
  world_.UseKey("a");
  Archive(2);
  Destroy("b");
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{1, 3}}));
  EXPECT_EQ(world_.progress.needs_base_backup, true);
}

TEST_F(MissingKeysTest, ARestoreFallsBackToABackupWhoseKeyExists) {
  world_.SetKey("b");
  world_.Backup();  // 3
  world_.UseKey("a");
  Archive(2);
  Destroy("b");
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{1, 5}}));
}

TEST_F(MissingKeysTest, ARunningArchiverNoticesThatItsOwnKeyIsGone) {
  std::vector<BackupWorld::Step> steps = {[&] { world_.Backup(); }, [&] { Destroy("a"); }};
  steps.insert(steps.end(), 20, [] {});
  world_.Play(steps);
  EXPECT_EQ(Advertised(), Revisions());
}

TEST_F(MissingKeysTest, EncryptedDataIsNotAdvertisedAfterEncryptionIsTurnedOff) {
  world_.UseKey("");
  world_.Backup();  // 3
  Archive(2);
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{3, 5}}));
}

TEST_F(MissingKeysTest, UnencryptedDataIsNotAdvertisedIfRestoresRefuseIt) {
  world_.UseKey("");
  Archive(2);
  world_.UseKey("a");
  world_.allow_unencrypted = false;
  world_.Backup();  // 5
  Archive(2);
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{1, 3}, {5, 7}}));
}

}  // namespace
}  // namespace quorate::backup
