// Recovery ranges contain only points that the available encryption keys can restore.
#include <gmock/gmock.h>

#include <map>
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

  // Loses revision 3, and writes revisions 3 to 5 while no archiver runs.
  void RecoverWithoutTimeline() {
    world_.clock.Advance(std::chrono::seconds(4));
    world_.cluster.Recover(2);
    world_.Write(3);
  }

  // Rewrites the readable segments as release 0.2.0 wrote them.
  void RemoveDigests() {
    const archive::FindKey& find_key = world_.options.find_key;
    for (auto& [name, object] : world_.bucket.objects) {
      const auto segment = archive::ParseStoredSegment(world_.store, name, object, find_key);
      if (!segment.ok()) continue;
      archive::SegmentWriter writer;
      const auto copy = [&](const archive::RevisionChanges& changes) -> Status {
        writer.Begin(changes.revision, changes.at);
        for (const archive::Change& change : changes.changes) writer.Add(change);
        return {};
      };
      ASSERT_TRUE(segment->ForEach(copy).ok());
      archive::SegmentHead head = segment->head();
      head.previous = {};
      const archive::KeyRef key = archive::ParseSegmentKey(object).value();
      object = archive::SealSegment(writer.Finish(head), name, find_key(key.name, key.id).value());
    }
  }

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
    EXPECT_EQ(listed, advertised) << "`backup ranges` disagrees with the archiver";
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

  // Earlier releases stored no key-change markers, and no digests to check revision 6 with.
  EXPECT_EQ(std::erase_if(
                world_.bucket.objects,
                [](const auto& object) { return object.first.find("/key-") != std::string::npos; }),
            2U);
  RemoveDigests();
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{1, 3}, {5, 5}}));
  EXPECT_EQ(world_.progress.needs_base_backup, true);
  const Outcome refused = world_.Restore({.revision = 6});
  EXPECT_EQ(refused.reason, "KeyMissing");
  EXPECT_THAT(refused.message, testing::HasSubstr("cannot verify that the archive continues"));
}

TEST_F(MissingKeysTest, SegmentsWithoutDigestsAreRestoredIfTheirKeysExist) {
  world_.SetKey("b");
  world_.Backup();  // 3
  Archive(2);
  RemoveDigests();
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{1, 5}}));
}

TEST_F(MissingKeysTest, AnArchiverWithoutItsLastKeyContinuesTheNewestBackup) {
  world_.SetKey("b");
  world_.Backup();  // 3
  Destroy("a");
  world_.Write(2);
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{3, 5}}));
}

TEST_F(MissingKeysTest, ABackupIsNotContinuedWithAnotherHistory) {
  world_.SetKey("b");
  const std::string lost = world_.Backup();  // 3
  Destroy("a");
  RecoverWithoutTimeline();
  world_.Backup();  // 5
  Archive(1);
  const Outcome refused = world_.Restore({.revision = 4}, lost);
  EXPECT_THAT(refused.message, testing::HasSubstr("different histories: at revision 3"));
  EXPECT_EQ(world_.Restore({.revision = 6}).state, world_.cluster.current().StateAt(6));
}

TEST_F(MissingKeysTest, SegmentsOfTwoHistoriesAreNotCombinedWhenAKeyIsAddedAgain) {
  world_.SetKey("b");
  ASSERT_TRUE(world_.keys_disk.Rename("keys/a", "a").ok());
  RecoverWithoutTimeline();
  Archive(1);
  ASSERT_TRUE(world_.keys_disk.Rename("a", "keys/a").ok());
  const Outcome refused = world_.Restore({.revision = 6});
  EXPECT_THAT(refused.message, testing::HasSubstr("different histories: at revision 3"));
  EXPECT_EQ(world_.Restore({.revision = 2}).message, "");
}

// Revision 5 is a transaction, and the next archiver cannot read its segment.
class UnreadableTransactionTest : public MissingKeysTest {
 protected:
  using Changes = std::map<std::string, std::string>;

  void ArchiveTransaction(const Changes& changes) {
    world_.cluster.Write({{"x", "1"}});
    world_.Play({[] {}, [&] { world_.cluster.Write(changes); }, [] {}});
    world_.SetKey("b");
    ASSERT_TRUE(world_.keys_disk.Rename("keys/a", "a").ok());
  }
  void ReplaceTransaction(const Changes& changes) {
    world_.clock.Advance(std::chrono::seconds(4));
    world_.cluster.Recover(4);
    world_.cluster.Write(changes);
  }
  // Restores revision 6 from a backup of revision 5, and then from the segments alone.
  std::vector<Outcome> ContinueAndRestore(const std::string& backup) {
    Archive(1);
    const Outcome from_backup = world_.Restore({.revision = 6}, backup);
    EXPECT_TRUE(world_.keys_disk.Rename("a", "keys/a").ok());
    EXPECT_TRUE(snapshot::Delete(world_.store, backup).ok());
    return {from_backup, world_.Restore({.revision = 6})};
  }
  void ExpectRefused(const std::string& backup) {
    for (const Outcome& outcome : ContinueAndRestore(backup))
      EXPECT_THAT(outcome.message, testing::HasSubstr("different histories: at revision 5"));
  }
  void ExpectRestored(const std::string& backup) {
    for (const Outcome& outcome : ContinueAndRestore(backup))
      EXPECT_EQ(outcome.state, world_.cluster.current().StateAt(6)) << outcome.message;
  }

  const Changes whole_{{"x", ""}, {"y", "1"}};
  const Changes part_{{"y", "1"}};  // also what a compaction leaves
};

TEST_F(UnreadableTransactionTest, AHistoryWithFewerChangesIsRefused) {
  ArchiveTransaction(whole_);
  const std::string backup = world_.Backup();
  ReplaceTransaction(part_);
  ExpectRefused(backup);
}

TEST_F(UnreadableTransactionTest, AHistoryWithMoreChangesIsRefused) {
  ArchiveTransaction(part_);
  const std::string backup = world_.Backup();
  ReplaceTransaction(whole_);
  ExpectRefused(backup);
}

TEST_F(UnreadableTransactionTest, TheDigestOfACompactedRevisionMayLackChanges) {
  ArchiveTransaction(whole_);
  const std::string backup = world_.Backup();
  world_.cluster.Compact(5);
  ExpectRestored(backup);
}

TEST_F(UnreadableTransactionTest, ACompactedBackupMayLackChanges) {
  ArchiveTransaction(whole_);
  ASSERT_TRUE(world_.keys_disk.Rename("a", "keys/a").ok());
  world_.cluster.Compact(5);
  const std::string backup = world_.Backup();
  Archive(1);  // with the key, so that the digest is complete
  ASSERT_TRUE(world_.keys_disk.Rename("keys/a", "a").ok());
  ExpectRestored(backup);
}

TEST_F(MissingKeysTest, ARangeEndsIfTheRevisionToCompareWasCompacted) {
  world_.Play({[] {},
               [&] {
                 world_.cluster.Write({{"gone", "v"}});
               },
               [&] {
                 world_.cluster.Write({{"gone", ""}});
               },
               [] {}});
  world_.SetKey("b");
  world_.Backup();  // 5
  Destroy("a");
  world_.cluster.Compact(5);
  Archive(2);
  EXPECT_EQ(AdvertisedAfterRestart(), (Revisions{{5, 5}}));
  EXPECT_EQ(world_.Restore({.revision = 6}).reason, "KeyMissing");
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
