// Which applied entries stay in memory, and for which members.
#include "server/node/log_retention.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace quorate::server::node {
namespace {

// Every entry takes one MiB, and log_bytes_max is 200 of them.
class LogRetentionTest : public testing::Test {
 protected:
  using State = raft::Progress::State;
  static constexpr std::uint64_t kEntryBytes = 1 << 20;

  void SetMember(State state, std::uint64_t match, std::uint64_t next) {
    facts_.members = {{MemberId{2}, LogIndex{match}, LogIndex{next}, state, true, false}};
  }
  // Drops what may be dropped once the log has reached `applied`, and returns the last such index.
  std::uint64_t Drop(std::uint64_t applied, std::uint64_t mark) {
    facts_.applied = LogIndex{applied};
    facts_.mark = LogIndex{mark};
    facts_.index_before = [&](std::uint64_t bytes) {
      return std::max(facts_.dropped, LogIndex{applied - std::min(applied, bytes / kEntryBytes)});
    };
    facts_.dropped = std::max(facts_.dropped, retention_.DropTo(facts_));
    return facts_.dropped.value;
  }

  LogRetention::Facts facts_{.catch_up_entries = 30, .log_bytes_max = 200 * kEntryBytes};
  LogRetention retention_;
};

TEST_F(LogRetentionTest, EntriesStayInMemoryForSlowFollowersUnlessTheyAreLarge) {
  EXPECT_EQ(Drop(20, 0), 0U);
  EXPECT_EQ(Drop(110, 100), 80U);
  facts_.catch_up_entries = 5000;
  EXPECT_EQ(Drop(300, 300), 200U);
}

TEST_F(LogRetentionTest, EntriesThatEveryMemberHasDoNotWaitForAMark) {
  SetMember(State::kReplicate, 150, 151);
  EXPECT_EQ(Drop(150, 0), 120U);
}

TEST_F(LogRetentionTest, EntriesThatAMemberLacksStayUntilTheyAreMarked) {
  SetMember(State::kProbe, 50, 51);
  EXPECT_EQ(Drop(150, 0), 50U);
  EXPECT_EQ(Drop(160, 100), 100U);
  EXPECT_EQ(Drop(170, 100), 140U) << "the member needs a snapshot anyway";
}

TEST_F(LogRetentionTest, WithALargeDatabaseTheLogIsKeptForAMemberThatRestarts) {
  facts_.database_bytes = 30000 * kEntryBytes;
  SetMember(State::kProbe, 50, 51);
  EXPECT_EQ(Drop(250, 240), 50U);
  EXPECT_EQ(Drop(251, 240), 221U);
}

TEST_F(LogRetentionTest, ASnapshotIsPreferredToALogOfMoreThanHalfItsSize) {
  facts_.database_bytes = 100 * kEntryBytes;
  SetMember(State::kProbe, 50, 51);
  EXPECT_EQ(Drop(100, 100), 50U);
  EXPECT_EQ(Drop(101, 100), 71U);
}

TEST_F(LogRetentionTest, ANewLeaderKeepsTheLogForAMemberThatHasNotAnsweredYet) {
  facts_.database_bytes = 30000 * kEntryBytes;
  SetMember(State::kProbe, 0, 101);
  EXPECT_EQ(Drop(250, 240), 70U);
  EXPECT_EQ(Drop(300, 290), 270U);
  EXPECT_EQ(Drop(400, 290), 370U) << "nothing is kept for it a second time";
}

TEST_F(LogRetentionTest, WhileASnapshotIsBeingSentTheLogMayGrowToTwiceItsSize) {
  SetMember(State::kSnapshot, 0, 101);
  EXPECT_EQ(Drop(500, 490), 100U);
  EXPECT_EQ(Drop(501, 490), 471U);
}

// The entries were dropped as soon as the snapshot had arrived, before the member had got them.
TEST_F(LogRetentionTest, TheLogIsKeptUntilTheReceiverHasCaughtUp) {
  SetMember(State::kSnapshot, 0, 101);
  EXPECT_EQ(Drop(400, 390), 100U);
  SetMember(State::kProbe, 0, 101);
  EXPECT_EQ(Drop(410, 400), 100U);
  SetMember(State::kReplicate, 150, 200);
  EXPECT_EQ(Drop(420, 410), 150U);
  SetMember(State::kReplicate, 420, 421);
  EXPECT_EQ(Drop(430, 420), 400U);
  EXPECT_EQ(Drop(500, 490), 470U) << "it is a member like any other now";
}

TEST_F(LogRetentionTest, NothingIsKeptAfterASnapshotHasFailed) {
  SetMember(State::kSnapshot, 0, 101);
  EXPECT_EQ(Drop(400, 390), 100U);
  SetMember(State::kProbe, 0, 1);
  EXPECT_EQ(Drop(410, 400), 380U);
}

}  // namespace
}  // namespace quorate::server::node
