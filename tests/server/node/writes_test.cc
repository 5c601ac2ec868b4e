// What is known to be durable, and what waits for the next write.
#include "server/node/writes.h"

#include <gtest/gtest.h>

namespace quorate::server::node {
namespace {

TEST(WritesTest, AreRunningUntilTheLastOneCompletes) {
  Writes writes;
  EXPECT_FALSE(writes.running());
  writes.NoteSubmitted(1, {});
  writes.NoteSubmitted(2, {});
  writes.NoteWritten(1, {});
  EXPECT_TRUE(writes.running());
  EXPECT_TRUE(writes.IsWritten(1));
  EXPECT_FALSE(writes.IsWritten(2));
  writes.NoteWritten(2, {});
  EXPECT_FALSE(writes.running());
}

TEST(WritesTest, AreStalledWhenNoneCompletesForSomeTime) {
  using std::chrono::seconds;
  const Writes::Instant start{};
  Writes writes;
  EXPECT_FALSE(writes.StalledFor(seconds(0), start)) << "nothing runs";
  writes.NoteSubmitted(1, start + seconds(5));
  writes.NoteSubmitted(2, start + seconds(6));
  EXPECT_FALSE(writes.StalledFor(seconds(2), start + seconds(6)));
  EXPECT_TRUE(writes.StalledFor(seconds(2), start + seconds(7)));
  writes.NoteWritten(1, start + seconds(7));
  EXPECT_FALSE(writes.StalledFor(seconds(2), start + seconds(8))) << "one has ended";
  writes.NoteWritten(2, start + seconds(8));
  EXPECT_FALSE(writes.StalledFor(seconds(2), start + seconds(20)));
}

TEST(WritesTest, OneWriteIncludesTheNewestHardState) {
  Writes writes;
  EXPECT_EQ(writes.TakeHardState(), std::nullopt);
  writes.KeepHardState({.term = Term{3}, .commit = LogIndex{5}});
  writes.KeepHardState({.term = Term{3}, .commit = LogIndex{6}});
  EXPECT_EQ(writes.TakeHardState()->commit, LogIndex{6});
  EXPECT_EQ(writes.TakeHardState(), std::nullopt);
}

TEST(WritesTest, ACommitIndexThatAChangeWaitsForIsAskedForOnce) {
  Writes writes;
  writes.NoteCommit(LogIndex{5});
  EXPECT_TRUE(writes.IsCommitDurable(LogIndex{5}));
  EXPECT_FALSE(writes.IsCommitDurable(LogIndex{6}));
  EXPECT_TRUE(writes.AwaitCommit(LogIndex{6}));
  EXPECT_FALSE(writes.AwaitCommit(LogIndex{6}));
  EXPECT_TRUE(writes.awaits_commit());
  writes.NoteCommit(LogIndex{7});
  writes.NoteCommit(LogIndex{0});  // a report without a commit index
  EXPECT_FALSE(writes.awaits_commit());
  EXPECT_TRUE(writes.IsCommitDurable(LogIndex{7}));
}

}  // namespace
}  // namespace quorate::server::node
