// What other threads are told about the state of raft.
#include "server/node/published_status.h"

#include <gtest/gtest.h>

namespace quorate::server::node {
namespace {

TEST(PublishedStatusTest, AccessorsMatchThePublishedStatus) {
  PublishedStatus board;
  EXPECT_EQ(board.leader(), MemberId{0});
  board.Publish({.leader = MemberId{2}, .term = Term{5}, .is_learner = true});
  EXPECT_EQ(board.leader(), MemberId{2});
  EXPECT_EQ(board.term(), Term{5});
  EXPECT_TRUE(board.is_learner());
}

TEST(PublishedStatusTest, AStatusHasTheNewestIndexes) {
  PublishedStatus board;
  board.Publish({.term = Term{5}, .committed = LogIndex{10}, .applied = LogIndex{9}});
  board.NoteProgress(LogIndex{30}, LogIndex{20});
  const node::RaftStatus status = board.status();
  EXPECT_EQ(status.term, Term{5});
  EXPECT_EQ(status.committed, LogIndex{30});
  EXPECT_EQ(status.applied, LogIndex{20});
}

TEST(PublishedStatusTest, CountsTheCommittedEntriesThatAreNotApplied) {
  PublishedStatus board;
  EXPECT_EQ(board.unapplied(), 0U);
  board.NoteProgress(LogIndex{30}, LogIndex{20});
  EXPECT_EQ(board.unapplied(), 10U);
  board.NoteProgress(LogIndex{30}, LogIndex{30});
  EXPECT_EQ(board.unapplied(), 0U);
}

}  // namespace
}  // namespace quorate::server::node
