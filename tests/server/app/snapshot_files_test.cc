// Snapshots sent between members as bbolt files: what the sender needs, and received files.
#include <gmock/gmock.h>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "server/snapshot/import.h"
#include "server/snapshot/snap_file.h"
#include "server/statemachine/incoming.h"
#include "server/statemachine/outgoing.h"
#include "server/storage/memory_backend.h"
#include "tests/sim/disk.h"

namespace quorate::server::app {
namespace {

class OutgoingBoltTest : public testing::Test {
 protected:
  void SetUp() override {
    storage::Batch batch;
    for (std::uint64_t id = 1; id <= 30; ++id) {
      std::string key;
      AppendBigEndian64(key, id);
      batch.Put(storage::Family::kLease, key, std::string(100'000, 'v'));
    }
    ASSERT_TRUE(store_.Commit(batch, {LogIndex{5}, Term{1}}).ok());
  }
  statemachine::Outgoing State() { return {store_.NewView(), &store_, &installing_}; }

  storage::MemoryBackend store_{std::make_shared<storage::MemoryStorage>()};
  std::atomic<bool> installing_{false};
  sim::Disk disk_{1};
  std::string piece_ = std::string(70'000, '\0');
};

// The leader wrote a copy of its database for each receiver, which could fill its disk.
TEST_F(OutgoingBoltTest, IsSentWithoutWritingToTheDisk) {
  statemachine::OutgoingSnapshot outgoing(State(), "", disk_, "partial-1");
  const auto size = outgoing.Prepare();
  ASSERT_TRUE(size.ok()) << size.error().message;
  std::string file;
  while (const std::size_t got = *outgoing.Read(std::as_writable_bytes(std::span(piece_)))) {
    file.append(piece_, 0, got);
  }
  EXPECT_EQ(disk_.changes(), 0U);
  EXPECT_EQ(file.size(), *size);
  EXPECT_EQ(Sha256::Of(file), outgoing.sha256());
  ASSERT_TRUE(io::WriteFile(disk_, "db", AsBytes(file)).ok());
  EXPECT_TRUE(snapshot::VerifyDatabase(disk_, "db", LogIndex{5}).ok());
}

TEST_F(OutgoingBoltTest, GivesUpItsViewForAReceivedSnapshot) {
  statemachine::OutgoingSnapshot outgoing(State(), "", disk_, "partial-1");
  ASSERT_TRUE(outgoing.Prepare().ok());
  installing_ = true;
  EXPECT_FALSE(outgoing.Read(std::as_writable_bytes(std::span(piece_))).ok());
}

// Each is as large as the store. Those that raft had ignored stayed forever.
TEST(ReceivedSnapshotsTest, ThoseOlderThanTheStoreAreRemoved) {
  sim::Disk disk(1);
  ASSERT_TRUE(disk.MakeDirectories("snap").ok());
  const auto name = [](std::uint64_t index) { return snapshot::ReceivedFileName(LogIndex{index}); };
  for (const std::string& file : {name(3), name(7), name(8), std::string("db.imported")}) {
    ASSERT_TRUE(io::WriteFile(disk, "snap/" + file, AsBytes("bytes")).ok());
  }
  const std::string files = "snap/" + snapshot::ReceivedDirectoryName(LogIndex{6});
  ASSERT_TRUE(disk.MakeDirectories(files).ok());
  ASSERT_TRUE(io::WriteFile(disk, files + "/CURRENT", AsBytes("bytes")).ok());
  statemachine::RemoveReceived(disk, "snap", LogIndex{7});
  EXPECT_THAT(*disk.List("snap"), testing::UnorderedElementsAre(name(8), "db.imported"));
}

}  // namespace
}  // namespace quorate::server::app
