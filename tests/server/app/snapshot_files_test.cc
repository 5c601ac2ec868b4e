// The files of snapshots between members: the sender's copy, and those that were received.
#include <gmock/gmock.h>

#include "app/incoming.h"
#include "app/snapshot_file.h"
#include "base/bytes.h"
#include "sim/disk.h"
#include "snapshot/snap_file.h"
#include "storage/memory_backend.h"

namespace quorate::app {
namespace {

TEST(SnapshotFileTest, ACopyThatWouldFillTheDiskIsNotBegun) {
  storage::MemoryBackend store(std::make_shared<storage::MemoryStorage>());
  storage::Batch batch;
  batch.Put(storage::Family::kLease, "12345678", std::string(1 << 20, 'v'));
  ASSERT_TRUE(store.Commit(batch, {LogIndex{5}, Term{1}}).ok());
  sim::Disk disk(1);
  ASSERT_TRUE(disk.MakeDirectories("snap").ok());

  disk.SetCapacity(3 << 19);
  SnapshotFile refused(store.NewView(), "", disk, "snap/tmp-1");
  const auto failed = refused.Prepare();
  ASSERT_FALSE(failed.ok());
  EXPECT_EQ(failed.error().code, Code::kResourceExhausted);
  EXPECT_THAT(*disk.List("snap"), testing::IsEmpty());

  disk.SetCapacity(3 << 20);
  SnapshotFile made(store.NewView(), "", disk, "snap/tmp-2");
  const auto size = made.Prepare();
  ASSERT_TRUE(size.ok()) << size.error().message;
  EXPECT_EQ(*size, disk.Stat("snap/tmp-2")->size);
}

// Each is as large as the store. Those that raft had ignored stayed for ever.
TEST(ReceivedSnapshotsTest, AllThatTheStoreHasPassedAreRemoved) {
  sim::Disk disk(1);
  ASSERT_TRUE(disk.MakeDirectories("snap").ok());
  const auto name = [](std::uint64_t index) { return snapshot::ReceivedFileName(LogIndex{index}); };
  for (const std::string& file : {name(3), name(7), name(8), std::string("db.imported")}) {
    ASSERT_TRUE(io::WriteFile(disk, "snap/" + file, AsBytes("bytes")).ok());
  }
  RemoveReceived(disk, "snap", LogIndex{7});
  EXPECT_THAT(*disk.List("snap"), testing::UnorderedElementsAre(name(8), "db.imported"));
}

}  // namespace
}  // namespace quorate::app
