// Files of snapshots sent between members: the sender's copy, and received files.
#include <gmock/gmock.h>

#include "foundation/base/bytes.h"
#include "server/snapshot/snap_file.h"
#include "server/statemachine/incoming.h"
#include "server/statemachine/snapshot_file.h"
#include "server/storage/memory_backend.h"
#include "tests/sim/disk.h"

namespace quorate::server::app {
namespace {

TEST(SnapshotFileTest, ACopyThatWouldFillTheDiskIsNotStarted) {
  storage::MemoryBackend store(std::make_shared<storage::MemoryStorage>());
  storage::Batch batch;
  batch.Put(storage::Family::kLease, "12345678", std::string(1 << 20, 'v'));
  ASSERT_TRUE(store.Commit(batch, {LogIndex{5}, Term{1}}).ok());
  sim::Disk disk(1);
  ASSERT_TRUE(disk.MakeDirectories("snap").ok());

  disk.SetCapacity(3 << 19);
  statemachine::SnapshotFile refused(store.NewView(), "", disk, "snap/tmp-1");
  const auto failed = refused.Prepare();
  ASSERT_FALSE(failed.ok());
  EXPECT_EQ(failed.error().code, Code::kResourceExhausted);
  EXPECT_THAT(*disk.List("snap"), testing::IsEmpty());

  disk.SetCapacity(3 << 20);
  statemachine::SnapshotFile made(store.NewView(), "", disk, "snap/tmp-2");
  const auto size = made.Prepare();
  ASSERT_TRUE(size.ok()) << size.error().message;
  EXPECT_EQ(*size, disk.Stat("snap/tmp-2")->size);
}

// Each is as large as the store. Those that raft had ignored stayed forever.
TEST(ReceivedSnapshotsTest, ThoseOlderThanTheStoreAreRemoved) {
  sim::Disk disk(1);
  ASSERT_TRUE(disk.MakeDirectories("snap").ok());
  const auto name = [](std::uint64_t index) { return snapshot::ReceivedFileName(LogIndex{index}); };
  for (const std::string& file : {name(3), name(7), name(8), std::string("db.imported")}) {
    ASSERT_TRUE(io::WriteFile(disk, "snap/" + file, AsBytes("bytes")).ok());
  }
  statemachine::RemoveReceived(disk, "snap", LogIndex{7});
  EXPECT_THAT(*disk.List("snap"), testing::UnorderedElementsAre(name(8), "db.imported"));
}

}  // namespace
}  // namespace quorate::server::app
