// What a leader commits, sends and accepts, and the limits that it enforces.
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

#include "tests/server/raft/core_fixture.h"

namespace quorate::server::raft {
namespace {

TEST(CoreTest, ALeaderAwaitsItsOwnWriteOnceItDecides) {
  Core core = MakeLeader(MakeOptions(), MakeStart(3));
  std::vector<Payload> batch = {Payload("x")};
  core.Propose(batch);
  const Effects effects = core.TakeEffects();
  EXPECT_FALSE(core.AwaitsWrites()) << "nobody else has it yet";
  Message answer = From(2, MessageType::kAppResp, 2);
  answer.index = core.last_index();
  core.Step(answer);
  EXPECT_TRUE(core.AwaitsWrites());
  core.Persisted(effects.write_number);
  EXPECT_EQ(core.committed(), core.last_index());
}

// Figure 8 of the Raft paper: an entry of an earlier term that a majority has may still be
// replaced, until one of the leader's own term is behind it.
TEST(CoreTest, AnEntryOfAnEarlierTermIsNotCommittedByCounting) {
  Options options = MakeOptions();
  options.pre_vote = false;
  options.message_bytes_max = 1;  // one entry a message
  Start start = MakeStart(3);
  start.entries.push_back({EntryType::kNormal, Term{1}, LogIndex{2}, Payload("x")});
  start.hard_state.term = Term{3};
  Core core(options, start);
  core.Campaign();
  Drive(core);
  core.Step(From(2, MessageType::kVoteResp, 4));
  Drive(core);
  ASSERT_EQ(core.role(), Role::kLeader);
  ASSERT_EQ(core.last_index(), LogIndex{3});
  Message answer = From(2, MessageType::kAppResp, 4);
  answer.index = LogIndex{2};
  core.Step(answer);
  Drive(core);
  EXPECT_EQ(core.committed(), LogIndex{1}) << "two of three have entry 2, which is of term 1";
  answer.index = LogIndex{3};
  core.Step(answer);
  Drive(core);
  EXPECT_EQ(core.committed(), LogIndex{3});
}

// When a leader loses its disk's last writes, the other members tell it what its disk had. So it
// must not claim an entry that the others' disks committed before its own had it.
TEST(CoreTest, ALeaderReportsOnlyCommittedEntriesOnItsOwnDisk) {
  Core core = MakeLeader(MakeOptions(), MakeStart(3));
  std::vector<Payload> batch = {Payload("x")};
  core.Propose(batch);
  const std::uint64_t write = core.TakeEffects().write_number;
  for (const std::uint64_t from : {2U, 3U}) {
    Message answer = From(from, MessageType::kAppResp, 2);
    answer.index = core.last_index();
    core.Step(answer);
  }
  EXPECT_EQ(core.committed(), LogIndex{3});
  const auto said = [&] {
    std::vector<LogIndex> indexes;
    core.Tick();
    for (const Message& message : core.TakeEffects().messages) {
      if (message.type == MessageType::kHeartbeat) indexes.push_back(message.index);
    }
    return indexes;
  };
  EXPECT_EQ(said(), std::vector(2, LogIndex{2}));
  core.Persisted(write);
  EXPECT_EQ(said(), std::vector(2, LogIndex{3}));
}

TEST(CoreTest, ASnapshotsArrivalIsAlsoLearnedFromTheAcknowledgement) {
  Core core = MakeLeader(MakeOptions(), MakeStart(3));
  core.Step(Acknowledgement(3, 2, core.last_index()));
  Drive(core);
  core.CompactLog(core.last_index());
  core.Step(From(2, MessageType::kHeartbeatResp, 2));
  Message refusal = Acknowledgement(2, 2, core.last_index() - 1);
  refusal.reject = true;
  core.Step(refusal);
  Drive(core);
  const auto state_of_2 = [&] { return core.Members()[1].state; };
  ASSERT_EQ(state_of_2(), Progress::State::kSnapshot);
  core.Step(Acknowledgement(2, 2, core.last_index()));
  EXPECT_EQ(state_of_2(), Progress::State::kReplicate);
}

// An entry waits for the acknowledgement of the second of two voters, and that voter is removed:
// the entry must not wait forever.
TEST(CoreTest, ASmallerQuorumCommitsPendingEntries) {
  Core core = MakeLeader(MakeOptions(), MakeStart(2));
  core.Step(Acknowledgement(2, 2, LogIndex{2}));
  Drive(core);
  Payload last("x");
  ASSERT_EQ(core.Propose({&last, 1}), Proposed::kAppended);
  Drive(core);
  ASSERT_EQ(core.committed(), LogIndex{2});
  ASSERT_TRUE(core.ApplyConfChange({1, ConfChangeType::kRemoveNode, MemberId{2}, ""}).ok());
  EXPECT_EQ(core.committed(), LogIndex{3});
}

// No other member takes over, perhaps because the others are gone as well.
TEST(CoreTest, ARemovedLeaderLeadsForAnElectionTimeoutAtMost) {
  const Options options = MakeOptions();
  Core core = MakeLeader(options, MakeStart(3));
  ASSERT_TRUE(core.ApplyConfChange({1, ConfChangeType::kRemoveNode, MemberId{1}, ""}).ok());
  for (std::uint32_t tick = 1; tick < options.election_ticks; ++tick) {
    core.Tick();
    for (const std::uint64_t from : {2U, 3U}) core.Step(From(from, MessageType::kHeartbeatResp, 2));
    EXPECT_EQ(core.role(), Role::kLeader);
  }
  core.Tick();
  EXPECT_EQ(core.role(), Role::kFollower);
}

TEST(CoreTest, AChangeThatWaitsTwoElectionTimeoutsIsForgotten) {
  Options options = MakeOptions();
  options.check_quorum = false;
  Core core = MakeLeader(options, MakeStart(3));
  core.Step(Acknowledgement(2, 2, LogIndex{2}));
  Drive(core);
  ASSERT_EQ(core.ProposeConfChange(Payload("first")), Proposed::kAppended);
  ASSERT_EQ(core.ProposeConfChange(Payload("second")), Proposed::kAppended);
  EXPECT_EQ(core.last_index(), LogIndex{3}) << "the second waits";
  for (std::uint32_t tick = 0; tick < 2 * options.election_ticks; ++tick) core.Tick();
  core.Step(Acknowledgement(2, 2, LogIndex{3}));
  Drive(core);
  EXPECT_EQ(core.applied(), LogIndex{3});
  EXPECT_EQ(core.last_index(), LogIndex{3});
}

TEST(CoreTest, ProposalsBeyondTheUncommittedLimitAreRefusedUnlessNothingElseIsPending) {
  Options options = MakeOptions();
  options.uncommitted_bytes_max = 10;
  Core core(options, MakeStart(1));
  core.Campaign();
  Drive(core);
  Payload large(std::string(50, 'x'));
  EXPECT_EQ(core.Propose({&large, 1}), Proposed::kAppended);
  Payload small("y");
  EXPECT_EQ(core.Propose({&small, 1}), Proposed::kTooMuchPending);
  EXPECT_EQ(small.view(), "y");
  Drive(core);
  EXPECT_EQ(core.uncommitted_bytes(), 0U);
  EXPECT_EQ(core.Propose({&small, 1}), Proposed::kAppended);
}

TEST(CoreTest, ReadsThatWaitAreBounded) {
  Options options = MakeOptions();
  options.reads_max = 2;
  Core core = MakeLeader(options, MakeStart(3));
  core.Step(Acknowledgement(2, 2, core.last_index()));
  Drive(core);
  for (const char* context : {"a", "b", "c"}) core.ReadIndex(context);
  const Effects round = core.TakeEffects();
  EXPECT_FALSE(round.notes.empty());
  Message answer = From(2, MessageType::kHeartbeatResp, 2);
  for (const Message& message : round.messages) {
    if (message.type == MessageType::kHeartbeat) answer.context = message.context;
  }
  core.Step(answer);
  EXPECT_EQ(core.TakeEffects().reads.size(), 2U);
}

TEST(CoreTest, AReadNeedsNoRoundOnlyIfItsMemberAndTheLeaderAreAMajority) {
  const auto answered_at_once = [](std::uint64_t voters, std::uint64_t reader) {
    Core core = MakeLeader(MakeOptions(), MakeStart(voters));
    for (std::uint64_t voter = 2; voter <= voters; ++voter) {
      core.Step(Acknowledgement(voter, 2, core.last_index()));
    }
    Drive(core);
    Message read = From(reader, MessageType::kReadIndex, 0);
    read.entries.emplace_back().data = Payload("context");
    core.Step(read);
    return std::ranges::count(core.TakeEffects().messages, MessageType::kReadIndexResp,
                              &Message::type) == 1;
  };
  EXPECT_TRUE(answered_at_once(2, 2));
  EXPECT_TRUE(answered_at_once(3, 3));
  EXPECT_FALSE(answered_at_once(3, 4)) << "the reader is no voter";
  EXPECT_FALSE(answered_at_once(4, 2));
  EXPECT_FALSE(answered_at_once(5, 2));
}

TEST(CoreTest, AFollowerIgnoresAReadIndexFromAnEarlierTerm) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(From(2, MessageType::kHeartbeat, 3));
  Drive(core);
  for (const std::uint64_t term : {2U, 3U}) {
    Message answer = From(2, MessageType::kReadIndexResp, term);
    answer.index = LogIndex{2};
    answer.entries.emplace_back().data = Payload("context");
    core.Step(answer);
    EXPECT_EQ(core.TakeEffects().reads.size(), term == 3 ? 1U : 0U);
  }
}

TEST(CoreTest, WithoutALeaderNothingIsProposedOrRead) {
  Core core(MakeOptions(), MakeStart(3));
  Payload payload("x");
  EXPECT_EQ(core.Propose({&payload, 1}), Proposed::kNoLeader);
  EXPECT_EQ(core.ProposeConfChange(Payload("c")), Proposed::kNoLeader);
  EXPECT_FALSE(core.ReadIndex("12345678"));
}

TEST(CoreTest, CommittedEntriesComeInBoundedBatchesWithoutGaps) {
  Options options = MakeOptions();
  options.apply_bytes_max = 100;
  Core core(options, MakeStart(1));
  core.Campaign();
  Drive(core);
  std::vector<Payload> batch(50, Payload(std::string(30, 'x')));
  core.Propose(batch);
  LogIndex next = core.applied() + 1;
  while (core.HasEffects()) {
    const Effects effects = core.TakeEffects();
    if (effects.write_number != 0) core.Persisted(effects.write_number);
    EXPECT_LE(effects.committed.size(), 2U);
    for (const Entry& entry : effects.committed) {
      EXPECT_EQ(entry.index, next);
      ++next;
    }
    if (!effects.committed.empty()) core.Applied(effects.committed.back().index);
  }
  EXPECT_EQ(core.applied(), core.last_index());
}

}  // namespace
}  // namespace quorate::server::raft
