// When a received snapshot is installed, and how many are sent at a time.
#include "server/node/snapshots.h"

#include <gtest/gtest.h>

#include <utility>

namespace quorate::server::node {
namespace {

class SnapshotsTest : public testing::Test {
 protected:
  void Receive(std::uint64_t index, std::uint64_t write) {
    raft::Snapshot snapshot;
    snapshot.metadata.index = LogIndex{index};
    snapshots_.Receive(std::move(snapshot), write);
  }
  // The index of the snapshot whose installation begins; 0: none does.
  std::uint64_t Begin() {
    const raft::Snapshot* snapshot = snapshots_.BeginInstalling(writes_);
    return snapshot == nullptr ? 0 : snapshot->metadata.index.value;
  }

  Writes writes_;
  Snapshots snapshots_{2};
};

TEST_F(SnapshotsTest, ASnapshotIsInstalledOnceItsMarkIsDurable) {
  EXPECT_EQ(Begin(), 0U);
  Receive(100, 5);
  writes_.NoteWritten(4, {});
  EXPECT_EQ(Begin(), 0U);
  EXPECT_TRUE(snapshots_.receiving());
  EXPECT_FALSE(snapshots_.installing());
  writes_.NoteWritten(5, {});
  EXPECT_EQ(Begin(), 100U);
  EXPECT_TRUE(snapshots_.installing());
  EXPECT_EQ(Begin(), 0U) << "it is being installed already";
  EXPECT_EQ(snapshots_.EndInstalling(LogIndex{100})->index, LogIndex{100});
  EXPECT_FALSE(snapshots_.receiving());
  EXPECT_FALSE(snapshots_.installing());
}

TEST_F(SnapshotsTest, ANewerSnapshotIsInstalledNext) {
  writes_.NoteWritten(6, {});
  Receive(100, 5);
  EXPECT_EQ(Begin(), 100U);
  Receive(200, 6);
  EXPECT_EQ(Begin(), 0U) << "one installation at a time";
  EXPECT_EQ(snapshots_.EndInstalling(LogIndex{100}), std::nullopt);
  EXPECT_TRUE(snapshots_.receiving());
  EXPECT_EQ(Begin(), 200U);
  EXPECT_NE(snapshots_.EndInstalling(LogIndex{200}), std::nullopt);
}

TEST_F(SnapshotsTest, ConcurrentSendsAreLimited) {
  snapshots_.BeginSending();
  EXPECT_TRUE(snapshots_.MaySend());
  snapshots_.BeginSending();
  EXPECT_FALSE(snapshots_.MaySend());
  snapshots_.EndSending();
  EXPECT_TRUE(snapshots_.MaySend());
}

}  // namespace
}  // namespace quorate::server::node
