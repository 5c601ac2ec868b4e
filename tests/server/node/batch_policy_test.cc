// When a leader holds back proposals, and when a commit index waits for the next append.
#include "server/node/batch_policy.h"

#include <gtest/gtest.h>

namespace quorate::server::node {
namespace {

using std::chrono::milliseconds;

// A leader in simulated time. Its log ends at last_, and everything up to committed_ is committed.
class BatchPolicyTest : public testing::Test {
 protected:
  void Pass(milliseconds time) { now_ += time; }
  void Append() {
    ++last_;
    Note();
  }
  void Commit() {
    committed_ = last_;
    Note();
  }
  void Note() { batch_policy_.NoteBatch(now_, true, LogIndex{committed_}, LogIndex{last_}); }
  // A batch of one entry: written after `write`, committed after `commit`.
  void Batch(milliseconds commit = milliseconds(1), milliseconds write = milliseconds(1)) {
    batch_policy_.NoteWriting(now_);
    Append();
    Delays();
    batch_policy_.NoteWritten(now_ + write);
    Pass(commit);
    Commit();
  }
  void Batches(int count) {
    for (int i = 0; i < count; ++i) {
      Batch();
      Delays();
    }
  }

  bool Gathering(std::size_t bytes = 0) const {
    return batch_policy_.Gathering(now_, LogIndex{committed_}, false, bytes);
  }
  bool GatheringDuringAWrite(std::size_t bytes = 0) const {
    return batch_policy_.Gathering(now_, LogIndex{committed_}, true, bytes);
  }
  bool Delays() { return batch_policy_.DelaysCommitNotice(now_, true, false); }

  BatchPolicy batch_policy_;
  BatchPolicy::Instant now_{std::chrono::seconds(100)};
  std::uint64_t committed_ = 7;
  std::uint64_t last_ = 7;
};

TEST_F(BatchPolicyTest, ProposalsWaitWhileAWriteRuns) {
  EXPECT_FALSE(Gathering());
  EXPECT_TRUE(GatheringDuringAWrite());
}

TEST_F(BatchPolicyTest, ProposalsThatAreLargeTogetherDoNotWait) {
  EXPECT_TRUE(GatheringDuringAWrite((256 << 10) - 1));
  EXPECT_FALSE(GatheringDuringAWrite(256 << 10));
}

TEST_F(BatchPolicyTest, WithNearbyFollowersProposalsWaitForThePreviousCommit) {
  Batch(milliseconds(2));
  Append();
  EXPECT_TRUE(Gathering());
  Commit();
  EXPECT_FALSE(Gathering());
}

TEST_F(BatchPolicyTest, WithDistantFollowersProposalsWaitOnlyForTheWrite) {
  Batch(milliseconds(3));
  Append();
  EXPECT_FALSE(Gathering());
  EXPECT_TRUE(GatheringDuringAWrite());
}

// Between zones, a put waited for the previous commit, and so took longer than on etcd.
TEST_F(BatchPolicyTest, ASlowDiskDoesNotHideTheDistanceOfTheFollowers) {
  Batch(/*commit=*/milliseconds(5), /*write=*/milliseconds(2));
  Append();
  EXPECT_FALSE(Gathering());
}

// Its remaining time was taken for a whole commit, so distant followers counted as close for good.
TEST_F(BatchPolicyTest, ABatchThatOverlapsThePreviousOneSaysNothingAboutTheDistance) {
  Batch(/*commit=*/milliseconds(5), /*write=*/milliseconds(2));
  Append();
  Pass(milliseconds(3));
  Append();
  Pass(milliseconds(2));
  ++committed_;
  Note();
  Pass(milliseconds(3));
  Commit();
  Append();
  EXPECT_FALSE(Gathering());
}

TEST_F(BatchPolicyTest, LoadDoesNotMakeNearbyFollowersDistant) {
  Batch();
  Batch(/*commit=*/milliseconds(5), /*write=*/milliseconds(2));
  Append();
  EXPECT_TRUE(Gathering());
}

TEST_F(BatchPolicyTest, ProposalsWaitTenMillisecondsAtMostForACommit) {
  Batch();
  Append();
  Pass(milliseconds(9));
  EXPECT_TRUE(Gathering());
  Pass(milliseconds(1));
  EXPECT_FALSE(Gathering());
}

TEST_F(BatchPolicyTest, AMemberThatNoLongerLeadsForgetsItsBatch) {
  Batch();
  Append();
  batch_policy_.NoteBatch(now_, false, LogIndex{committed_}, LogIndex{last_});
  EXPECT_FALSE(Gathering());
}

TEST_F(BatchPolicyTest, AfterTwoCloseBatchesTheCommitIndexWaitsForTheNextAppend) {
  Batches(2);  // the first batch has no predecessor
  EXPECT_FALSE(batch_policy_.commit_notice_due());
  Batch();
  EXPECT_TRUE(Delays());
  EXPECT_EQ(batch_policy_.commit_notice_due(), now_ + milliseconds(5));
  Append();
  EXPECT_FALSE(Delays()) << "the append carries it";
  EXPECT_FALSE(batch_policy_.commit_notice_due());
}

TEST_F(BatchPolicyTest, ABatchAfterAPauseIsNotClose) {
  Batches(2);
  Pass(milliseconds(3));
  Batch();
  EXPECT_FALSE(Delays());
  Batches(1);
  EXPECT_FALSE(Delays());
  Pass(milliseconds(2));
  Batch();
  EXPECT_TRUE(Delays());
}

TEST_F(BatchPolicyTest, WithoutAnAppendTheCommitIndexIsSentAfterFiveMilliseconds) {
  Batches(3);
  Pass(milliseconds(4));
  EXPECT_TRUE(Delays());
  Pass(milliseconds(1));
  EXPECT_FALSE(Delays());
  EXPECT_FALSE(batch_policy_.commit_notice_due());
}

TEST_F(BatchPolicyTest, TheCommitIndexDoesNotWaitWhenAFollowersClientMayWaitForIt) {
  Batches(3);
  EXPECT_TRUE(Delays());
  EXPECT_FALSE(batch_policy_.DelaysCommitNotice(now_, true, true));
  EXPECT_FALSE(Delays());
}

TEST_F(BatchPolicyTest, AWrongGuessDoublesTheCloseBatchesThatTheNextOneNeeds) {
  Batches(3);
  Pass(milliseconds(5));
  EXPECT_FALSE(Delays());  // no append came
  Batches(4);
  EXPECT_FALSE(Delays());
  Batch();
  EXPECT_TRUE(Delays());
}

TEST_F(BatchPolicyTest, EachRightGuessLowersTheNumberByOne) {
  Batches(3);
  Pass(milliseconds(5));
  EXPECT_FALSE(Delays());  // from now on 4 are needed
  Batches(6);              // the last one was expected: 3
  Pass(milliseconds(3));
  ASSERT_TRUE(Delays());
  Batches(2);  // the first one was expected, but is not close: 2
  EXPECT_FALSE(Delays());
  Batch();
  EXPECT_TRUE(Delays());
}

TEST_F(BatchPolicyTest, OnlyALeaderDelaysTheCommitIndex) {
  Batches(3);
  ASSERT_TRUE(Delays());
  EXPECT_FALSE(batch_policy_.DelaysCommitNotice(now_, false, false));
}

}  // namespace
}  // namespace quorate::server::node
