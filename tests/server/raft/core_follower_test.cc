// How a follower handles entries, commit indexes and snapshots from its leader, and how it replies.
#include <gtest/gtest.h>

#include <vector>

#include "tests/server/raft/core_fixture.h"

namespace quorate::server::raft {
namespace {

TEST(CoreTest, ARepeatedAppendIsAcknowledgedOnlyOnceTheFirstIsDurable) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2}));
  const Effects first = core.TakeEffects();
  core.Step(Append(2, 1, 1, {2}));
  const Effects repeated = core.TakeEffects();
  EXPECT_TRUE(repeated.messages.empty());
  EXPECT_EQ(repeated.write_number, 0U);
  core.Persisted(first.write_number);
  const Effects after = core.TakeEffects();
  ASSERT_FALSE(after.messages.empty());
  EXPECT_EQ(after.messages.back().index, LogIndex{2});
}

TEST(CoreTest, OneWriteIsAcknowledgedOnceHoweverManyMessagesBroughtIt) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2}));
  core.Step(Append(2, 2, 2, {2}));
  core.Step(Append(2, 3, 2, {2}));
  const std::vector<Message> sent = Drive(core);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(sent[0].index, LogIndex{4});
}

TEST(CoreTest, ACommitIndexAloneNeedsNoSync) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2}));
  Drive(core);
  core.Step(Append(2, 2, 2, {}, 2));
  const Effects effects = core.TakeEffects();
  EXPECT_EQ(effects.write_number, 0U);
  ASSERT_TRUE(effects.hard_state);
  EXPECT_EQ(effects.hard_state->commit, LogIndex{2});
  EXPECT_EQ(effects.committed.size(), 1U);
  core.Step(Append(2, 2, 2, {2}, 2));
  EXPECT_NE(core.TakeEffects().write_number, 0U);
}

TEST(CoreTest, AFollowerDoesNotAnswerABareCommitOfAcknowledgedEntries) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2, 2}));
  ASSERT_EQ(Drive(core).size(), 1U);
  core.Step(Append(2, 3, 2, {}, 2));
  EXPECT_TRUE(Drive(core).empty());
  EXPECT_EQ(core.committed(), LogIndex{2});
  // An append that changes nothing is a probe: our acknowledgement may have been lost.
  core.Step(Append(2, 3, 2, {}, 2));
  const std::vector<Message> again = Drive(core);
  ASSERT_EQ(again.size(), 1U);
  EXPECT_EQ(again[0].index, LogIndex{3});
}

TEST(CoreTest, AFollowerAnswersACommitIfThisLeaderLacksItsAcknowledgement) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2, 2}));
  Drive(core);
  Message next_leader = Append(3, 3, 2, {}, 3);
  next_leader.from = MemberId{3};
  core.Step(next_leader);
  const std::vector<Message> sent = Drive(core);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(sent[0].to, MemberId{3});
  EXPECT_EQ(sent[0].index, LogIndex{3});
}

TEST(CoreTest, AFollowerCommitsNoFurtherThanItsLogMatches) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2, 2, 2}));
  core.Step(Append(3, 1, 1, {3}, 4));  // cuts 3 and 4
  Drive(core);
  EXPECT_EQ(core.committed(), LogIndex{2});
}

// A new leader probes: it knows that the logs agree up to index 1, and has not compared the entries
// of ours behind that.
TEST(CoreTest, AFollowerCommitsNothingThatItsLeaderHasNotCompared) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2, 2, 2}));
  core.Step(Append(3, 1, 1, {}, 4));
  Drive(core);
  EXPECT_EQ(core.committed(), LogIndex{1});
}

TEST(CoreTest, AFollowerKeepsTheHighestIndexItsLeaderReported) {
  Core follower(MakeOptions(), MakeStart(3));
  Message beat = From(2, MessageType::kHeartbeat, 5);
  beat.index = LogIndex{7};
  follower.Step(beat);
  Drive(follower);
  beat.index = LogIndex{6};
  follower.Step(beat);  // reordered in transit
  Drive(follower);
  EXPECT_EQ(follower.leader_report().leader, MemberId{2});
  EXPECT_EQ(follower.leader_report().term, Term{5});
  EXPECT_EQ(follower.leader_report().durable, LogIndex{7});
  follower.Step(From(3, MessageType::kHeartbeat, 6));  // an etcd leader does not set the field
  Drive(follower);
  EXPECT_EQ(follower.leader_report().leader, MemberId{2});
}

TEST(CoreTest, AStaleLeaderIsNotifiedWithPreVoteOrCheckQuorum) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(From(2, MessageType::kHeartbeat, 5));
  Drive(core);
  core.Step(From(3, MessageType::kHeartbeat, 4));
  const std::vector<Message> sent = Drive(core);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_EQ(sent[0].type, MessageType::kAppResp);
  EXPECT_EQ(sent[0].term, Term{5});
  EXPECT_EQ(sent[0].to, MemberId{3});
}

TEST(CoreTest, AnOutdatedSnapshotIsIgnored) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2, 2}, 2));
  Drive(core);
  core.CompactLog(LogIndex{2});
  Message late = SnapshotAt(1, 1, {1, 2});
  late.term = Term{2};
  core.Step(late);
  const Effects effects = core.TakeEffects();
  EXPECT_FALSE(effects.snapshot);
  ASSERT_EQ(effects.messages.size(), 1U);
  EXPECT_EQ(effects.messages[0].index, LogIndex{2});
  EXPECT_EQ(core.last_index(), LogIndex{3});
  EXPECT_EQ(core.config().voters().size(), 3U);
}

TEST(CoreTest, ASnapshotThatTheLogMatchesOnlyMovesTheCommitIndex) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2, 2, 2}, 2));
  Drive(core);
  core.Step(SnapshotAt(3, 2, {1, 2}));
  EXPECT_FALSE(core.TakeEffects().snapshot);
  EXPECT_EQ(core.committed(), LogIndex{3});
  EXPECT_EQ(core.last_index(), LogIndex{4});
}

TEST(CoreTest, ASnapshotReplacesLogAndConfigurationTogether) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2, 2, 2, 2}));
  Drive(core);
  core.Step(SnapshotAt(3, 3, {1, 2}));
  const Effects effects = core.TakeEffects();
  ASSERT_TRUE(effects.snapshot);
  EXPECT_EQ(core.last_index(), LogIndex{3}) << "4 and 5 contradict it";
  EXPECT_EQ(core.committed(), LogIndex{3});
  EXPECT_EQ(core.config().voters(), (std::vector{MemberId{1}, MemberId{2}}));
}

}  // namespace
}  // namespace quorate::server::raft
