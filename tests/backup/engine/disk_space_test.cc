// A restore that cannot fit on its volume is refused before anything is fetched.
#include "backup/restore/disk_space.h"

#include <gmock/gmock.h>

#include "backup/contract/failure.h"
#include "backup/objectstore/directory_store.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/save.h"
#include "tests/backup/engine/in_process_member.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/sim/disk.h"

namespace quorate::backup {
namespace {

constexpr std::uint64_t kMebibyte = 1U << 20U;

class DiskSpaceTest : public testing::Test {
 protected:
  DiskSpaceTest() { EXPECT_TRUE(volume_.MakeDirectories("data").ok()); }

  static snapshot::Entry BackupOf(std::uint64_t bytes) {
    snapshot::Entry entry;
    entry.manifest.size_bytes = bytes;
    return entry;
  }
  void WriteLeftover(const std::string& path, std::uint64_t bytes) {
    ASSERT_TRUE(volume_.MakeDirectories(io::ParentOf(path)).ok());
    ASSERT_TRUE(io::WriteFile(volume_, path, AsBytes(std::string(bytes, 'x'))).ok());
  }

  sim::Disk volume_{1};
};

TEST_F(DiskSpaceTest, IsNeededForTheSnapshotAndTheDatabase) {
  volume_.SetCapacity(10 * kMebibyte);
  EXPECT_TRUE(restore::CheckDiskSpace(volume_, "data", BackupOf(5 * kMebibyte)).ok());
  const Status refused = restore::CheckDiskSpace(volume_, "data", BackupOf(5 * kMebibyte + 1));
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, Code::kResourceExhausted);
  EXPECT_THAT(refused.error().message,
              testing::StartsWith("the volume of data has 10 MiB free, and this backup needs 11 "
                                  "MiB"));
}

TEST_F(DiskSpaceTest, CountsWhatAnInterruptedRestoreHasLeftAsFree) {
  WriteLeftover("data/backup.fetched", 5 * kMebibyte);
  WriteLeftover("data/member.restoring/snap/db", 3 * kMebibyte);
  volume_.SetCapacity(10 * kMebibyte);
  EXPECT_TRUE(restore::CheckDiskSpace(volume_, "data", BackupOf(5 * kMebibyte)).ok());
}

TEST_F(DiskSpaceTest, UsesTheStoredSizeOfASnapshotFile) {
  volume_.SetCapacity(10 * kMebibyte);
  snapshot::Entry file;
  file.plain = true;
  file.manifest.stored_bytes = 6 * kMebibyte;
  EXPECT_FALSE(restore::CheckDiskSpace(volume_, "data", file).ok());
}

TEST_F(DiskSpaceTest, IsCheckedBeforeTheSnapshotIsFetched) {
  sim::Disk elsewhere(2);
  objectstore::DirectoryStore store(elsewhere, "store");
  InProcessMember member;
  const std::chrono::system_clock::time_point now(std::chrono::hours(490'000));
  const auto saved = snapshot::Save(*member.client(), store, {.cluster_name = "db"}, now, Ignore);
  ASSERT_TRUE(saved.ok()) << saved.error().message;
  const auto entry = snapshot::Find(store, saved->location);
  ASSERT_TRUE(entry.ok()) << entry.error().message;
  // A download would now fail with a different error.
  ASSERT_TRUE(store.Delete(saved->location + "/" + std::string(snapshot::kSnapshotName)).ok());

  volume_.SetCapacity(entry->manifest.size_bytes);
  offline::RestoreOptions options;
  options.data_directory = "data";
  const auto restored = restore::Restore(store, *entry, volume_, options, false, Ignore);
  ASSERT_FALSE(restored.ok());
  EXPECT_EQ(failure::ReasonOf(restored.error()), "DiskFull");
  EXPECT_THAT(volume_.List("data").value(), testing::IsEmpty());
}

}  // namespace
}  // namespace quorate::backup
