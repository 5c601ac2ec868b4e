// Someone with write access to the store, but without a key, cannot get a forged backup restored.
#include <gmock/gmock.h>

#include "backup/contract/failure.h"
#include "backup/restore/archive_history.h"
#include "proto/mvcc.pb.h"
#include "tests/backup/engine/stored_backups.h"

namespace quorate::backup {
namespace {

class EncryptionDowngradeTest : public StoredBackups {
 protected:
  void SetUp() override {
    StoredBackups::SetUp();
    allow_unencrypted_ = false;
  }
  void ExpectNotEncrypted(const Status& status, const std::string& what) {
    ASSERT_FALSE(status.ok()) << what;
    EXPECT_EQ(failure::ReasonOf(status.error()), "NotEncrypted");
    EXPECT_THAT(status.error().message, testing::StartsWith(what));
    EXPECT_THAT(status.error().message, testing::HasSubstr("add --allow-unencrypted"));
    EXPECT_FALSE(io::Exists(disk_, Fetched()).value());
  }
  // Stores the revisions of one segment.
  void Archive(std::int64_t first, std::int64_t last, const std::optional<codec::SealKey>& key) {
    archive::SegmentWriter writer;
    const snapshot::ArchiveTime begin = std::chrono::floor<std::chrono::milliseconds>(begin_);
    for (std::int64_t revision = first; revision <= last; ++revision) {
      mvccpb::KeyValue kv;
      kv.set_key("k");
      kv.set_mod_revision(revision);
      writer.Begin(revision, begin + std::chrono::seconds(revision));
      writer.Add({false, kv.SerializeAsString()});
    }
    archive::SegmentHead head{.cluster = member_.cluster, .from = begin, .until = {}};
    const std::string object = writer.Finish(head);
    const std::string name = archive::KeyOf("db/cafe", head);
    Write(name, archive::SealSegment(object, name, key));
  }
};

TEST_F(EncryptionDowngradeTest, RefusesAPlainBackupThatReplacedAnEncryptedOne) {
  const std::string location = SaveOne(true);
  member_.content = 'x';
  const std::string other = SaveOne(false);
  for (const std::string name : {"/snapshot.db.zst", "/manifest.json"}) {
    Write(location + name, Read(other + name));
  }
  ExpectNotEncrypted(FetchFrom(store_, location), "backup dir://");
  allow_unencrypted_ = true;
  EXPECT_TRUE(FetchFrom(store_, location).ok());
}

TEST_F(EncryptionDowngradeTest, RefusesASnapshotFileThatReplacedTheFolder) {
  const std::string location = SaveOne(true);
  ASSERT_TRUE(snapshot::Delete(store_, location).ok());
  const std::string database(1024, 'x');
  Write(location, database + Sha256::Of(database));
  ExpectNotEncrypted(FetchFrom(store_, location), "snapshot file dir://");
}

TEST_F(EncryptionDowngradeTest, AcceptsPlainBackupsWithoutKeys) {
  const std::string location = SaveOne(false);
  snapshot::Entry entry = snapshot::Find(store_, location).value();
  EXPECT_TRUE(snapshot::Unlock(store_, codec::Keys(disk_, ""), entry).ok());
}

TEST_F(EncryptionDowngradeTest, RefusesAPlainSegmentAfterAnEncryptedBackup) {
  const std::string location = SaveOne(true, 5);
  Archive(5, 7, key_);
  Archive(8, 9, std::nullopt);
  const auto replay = [&](std::int64_t revision) -> Status {
    snapshot::Entry entry = TRY(snapshot::Find(store_, location));
    TRY(snapshot::Unlock(store_, codec::Keys(disk_, scratch_.path() + "/keys", allow_unencrypted_),
                         entry));
    const auto lines = TRY(archive::ListArchive(store_, "db"));
    archive::RestorePlan plan =
        TRY(archive::ChooseRestorePlan({{entry}, lines}, {.revision = revision}));
    const archive::FindKey find = [&](const std::string&,
                                      std::string_view) -> Result<codec::SealKey> { return key_; };
    const auto history =
        TRY(restore::ArchivedHistory::Open(store_, std::move(plan), {.revision = revision}, find));
    return history->Replay(5, [](const offline::LaterRow&) { return Status(); });
  };
  const Status sealed = replay(7);
  EXPECT_TRUE(sealed.ok()) << sealed.error().message;
  ExpectNotEncrypted(replay(9), "segment dir://");
  allow_unencrypted_ = true;
  EXPECT_TRUE(replay(9).ok());
}

// Names are not authenticated, so an old backup could be moved into a folder that sorts last.
TEST_F(EncryptionDowngradeTest, TheLatestBackupIsTheLatestByItsManifest) {
  const std::string old = SaveOne(true, 7, 0);
  const std::string latest = SaveOne(true, 8, 60);
  for (const std::string name : {"/snapshot.db.zst", "/manifest.json"}) {
    Write("db/cafe/zzz" + name, Read(old + name));
    Write("db/cafe/20991231T000000Z-9-00000000" + name, Read(old + name));
  }
  EXPECT_EQ(snapshot::Find(store_, "db/latest")->location, latest);
  EXPECT_THAT(FetchFrom(store_, "db/cafe/20991231T000000Z-9-00000000").error().message,
              testing::HasSubstr("its manifest belongs to another backup"));
}

}  // namespace
}  // namespace quorate::backup
