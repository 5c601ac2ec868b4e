// Objects left by killed processes are deleted, and nothing else is.
#include "backup/snapshot/incomplete_backups.h"

#include <gmock/gmock.h>

#include <filesystem>

#include "backup/archive/archive_catalog.h"
#include "backup/archive/archive_object.h"
#include "backup/archive/copy_archive.h"
#include "foundation/io/real_clock.h"
#include "tests/backup/engine/stored_backups.h"

namespace quorate::backup {
namespace {

class IncompleteBackupsTest : public StoredBackups {
 protected:
  std::size_t Files() const {
    std::size_t files = 0;
    for (const auto& entry :
         std::filesystem::recursive_directory_iterator(scratch_.path() + "/store")) {
      if (entry.is_regular_file()) ++files;
    }
    return files;
  }
};

// Regression: such a snapshot stayed forever, because each run has its own folder, and only folders
// with a manifest are listed.
TEST_F(IncompleteBackupsTest, TheNextBackupDeletesWhatAKilledOneLeftBehind) {
  const std::string good = SaveOne(false);
  const std::string killed = SaveOne(false, 7, 1);
  ASSERT_TRUE(store_.Delete(killed + "/manifest.json").ok());
  const std::string part = scratch_.path() + "/store/" + good + "/snapshot.db.zst.00c0ffee.part";
  ASSERT_TRUE(io::WriteFile(disk_, part, AsBytes("x")).ok());
  Write("db/cafe/notes/readme", "of a person");
  EXPECT_EQ(Files(), 5U);
  const std::string next = SaveOne(false, 7, 2);
  EXPECT_EQ(Files(), 5U);
  EXPECT_TRUE(FetchFrom(store_, good).ok());
  EXPECT_TRUE(FetchFrom(store_, next).ok());
  EXPECT_EQ(store_.Head(killed + "/snapshot.db.zst").error().code, Code::kNotFound);
}

TEST_F(IncompleteBackupsTest, KeepsTheObjectsOfARunningBackup) {
  const std::string folder = "db/cafe/20261121T000000Z-7-5d0c81fa";
  auto running = store_.BeginUpload(folder + "/snapshot.db.zst").value();
  ASSERT_TRUE(running->Write("x").ok());
  EXPECT_EQ(snapshot::DeleteIncompleteBackups(store_, "db/cafe", begin_).value(), 0U);
  ASSERT_TRUE(running->Finish().ok());
  EXPECT_EQ(snapshot::DeleteIncompleteBackups(store_, "db/cafe", begin_).value(), 0U);
  running.reset();
  EXPECT_EQ(snapshot::DeleteIncompleteBackups(store_, "db/cafe", begin_).value(), 1U);
  EXPECT_EQ(Files(), 0U);
}

class CopyArchiveTest : public StoredBackups {
 protected:
  std::string Archive(std::int64_t revision, const std::optional<codec::SealKey>& key) {
    archive::SegmentWriter writer;
    const snapshot::ArchiveTime begin = std::chrono::floor<std::chrono::milliseconds>(begin_);
    writer.Begin(revision, begin);
    const std::string record = "\x0a\x01k\x18" + std::string(1, static_cast<char>(revision));
    writer.Add({false, record});
    archive::SegmentHead head{.cluster = member_.cluster, .from = begin, .until = {}};
    const std::string object = writer.Finish(head);
    const std::string name = archive::KeyOf("db/cafe", head);
    Write(name, archive::SealSegment(object, name, key));
    return name;
  }
  archive::CopiedArchive CopyAll() {
    codec::RateLimiter limiter(0, clock_, [](std::chrono::milliseconds) { return false; });
    const auto copied = archive::CopyArchive(store_, "db", other_, limiter);
    EXPECT_TRUE(copied.ok()) << copied.error().message;
    return copied.ok() ? *copied : archive::CopiedArchive();
  }

  io::RealClock clock_;
};

TEST_F(CopyArchiveTest, SendsWhatIsMissingAndRefusesWhatIsDamaged) {
  const std::string first = Archive(5, std::nullopt);
  Archive(6, key_);
  const std::string heartbeat =
      archive::KeyOfHeartbeat(archive::FolderOfLine("db/cafe", member_.cluster, 1));
  Write(heartbeat,
        archive::ToJson(archive::Heartbeat{6, std::chrono::floor<std::chrono::seconds>(begin_)}));
  EXPECT_EQ(CopyAll().segments, 2U);
  EXPECT_EQ(CopyAll().segments, 0U);
  EXPECT_EQ(other_.List("").value(), store_.List("").value());
  EXPECT_EQ(objectstore::Get(other_, heartbeat, 1000).value(), Read(heartbeat));
  const std::string bad = Archive(7, std::nullopt);
  Write(bad, Read(first));
  Archive(8, std::nullopt);
  const archive::CopiedArchive copied = CopyAll();
  EXPECT_EQ(copied.segments, 1U);
  EXPECT_THAT(copied.damaged,
              testing::ElementsAre(testing::HasSubstr("the object holds a different segment")));
  EXPECT_EQ(other_.Head(bad).error().code, Code::kNotFound);
}

}  // namespace
}  // namespace quorate::backup
