// Whether a Core votes, campaigns and wins, and what must be durable before it says so.
#include <gtest/gtest.h>

#include <memory>
#include <set>
#include <vector>

#include "tests/server/raft/core_fixture.h"

namespace quorate::server::raft {
namespace {

TEST(CoreTest, ASingleVoterLeadsOnceItsVoteIsDurableAndCommitsOnceItsEntryIs) {
  Core core(MakeOptions(), MakeStart(1));
  core.Campaign();
  Effects vote = core.TakeEffects();
  ASSERT_TRUE(vote.hard_state);
  EXPECT_EQ(vote.hard_state->vote, MemberId{1});
  EXPECT_EQ(core.role(), Role::kCandidate);
  core.Persisted(vote.write_number);
  EXPECT_EQ(core.role(), Role::kLeader);
  Effects first = core.TakeEffects();
  ASSERT_EQ(first.entries.size(), 1U);
  EXPECT_TRUE(first.committed.empty());
  EXPECT_EQ(core.committed(), LogIndex{1});
  core.Persisted(first.write_number);
  EXPECT_EQ(core.committed(), LogIndex{2});
  EXPECT_EQ(core.TakeEffects().committed.size(), 1U);
}

TEST(CoreTest, AVoteIsSentOnlyAfterItIsDurable) {
  Core core(MakeOptions(), MakeStart(3));
  Message ask = From(2, MessageType::kVote, 5);
  ask.index = LogIndex{1};
  ask.log_term = Term{1};
  core.Step(ask);
  Effects effects = core.TakeEffects();
  EXPECT_TRUE(effects.messages.empty());
  EXPECT_EQ(effects.hard_state, (HardState{Term{5}, MemberId{2}, LogIndex{1}}));
  core.Persisted(effects.write_number);
  Effects after = core.TakeEffects();
  ASSERT_EQ(after.messages.size(), 1U);
  EXPECT_EQ(after.messages[0].type, MessageType::kVoteResp);
  EXPECT_FALSE(after.messages[0].reject);
}

// A rejection reveals our term, and other members must not learn a term that a crash could undo.
TEST(CoreTest, AVoteRejectionIsSentOnlyAfterItsTermIsDurable) {
  Start start = MakeStart(3);
  start.entries.push_back({EntryType::kNormal, Term{1}, LogIndex{2}, Payload("x")});
  Core core(MakeOptions(), start);
  Message ask = From(2, MessageType::kVote, 5);
  ask.index = LogIndex{1};  // a shorter log than ours
  ask.log_term = Term{1};
  core.Step(ask);
  Effects effects = core.TakeEffects();
  EXPECT_TRUE(effects.messages.empty());
  EXPECT_EQ(effects.hard_state, (HardState{Term{5}, MemberId{}, LogIndex{1}}));
  core.Persisted(effects.write_number);
  Effects after = core.TakeEffects();
  ASSERT_EQ(after.messages.size(), 1U);
  EXPECT_EQ(after.messages[0].type, MessageType::kVoteResp);
  EXPECT_TRUE(after.messages[0].reject);
  EXPECT_EQ(after.messages[0].term, Term{5});
}

// A candidate asked for votes, crashed before its term was on disk, lost the end of its log with
// it, and asked again in the same term: votes for the longer log must not count for the shorter.
TEST(CoreTest, AVoteIsAskedForOnlyOnceTermAndLogAreDurable) {
  Options options = MakeOptions();
  options.pre_vote = false;
  Core core(options, MakeStart(3));
  core.Step(Append(1, 1, 1, {1}));
  core.Campaign();
  Effects effects = core.TakeEffects();
  EXPECT_NE(effects.write_number, 0U);
  EXPECT_TRUE(effects.messages.empty());
  core.Persisted(effects.write_number);
  effects = core.TakeEffects();
  ASSERT_EQ(effects.messages.size(), 3U);  // the acknowledgement of the append, then the requests
  EXPECT_EQ(effects.messages[1].type, MessageType::kVote);
  EXPECT_EQ(effects.messages[1].index, LogIndex{2});
}

// The leader of two voters had removed the other one, restarted without the commit index that said
// so, was elected by it, sent it the first entry of its term, and restarted without that entry. Its
// log was shorter from then on, and nobody could ever lead again.
TEST(CoreTest, ARemovedMemberVotesForTheLastVoterAsSoonAsItsLogHasTheRemoval) {
  for (const std::uint64_t last : {1U, 2U}) {
    Start start = MakeStart(2);
    start.hard_state = {Term{4}, MemberId{2}, LogIndex{2}};
    start.entries = {{EntryType::kConfChange, Term{1}, LogIndex{2}, Payload("remove 1")},
                     {EntryType::kNormal, Term{4}, LogIndex{3}, Payload("")}};
    Core core(MakeOptions(), start);
    ASSERT_EQ(core.TakeEffects().committed.size(), 1U);
    ASSERT_TRUE(core.ApplyConfChange({1, ConfChangeType::kRemoveNode, MemberId{1}, ""}).ok());
    core.Applied(LogIndex{2});
    Message ask = From(2, MessageType::kVote, 5);
    ask.index = LogIndex{last};
    ask.log_term = Term{1};
    core.Step(ask);
    const std::vector<Message> sent = Drive(core);
    ASSERT_EQ(sent.size(), 1U);
    EXPECT_EQ(sent[0].reject, last == 1) << "the log ends at " << last;
  }
}

// Of four voters, 3 is down and 4 is removed. Member 2 knows that, but has the shorter log.
struct UnknownRemoval {
  static Core Make(std::uint64_t id, const char* change) {
    Options options = MakeOptions();
    options.id = MemberId{id};
    Start start = MakeStart(4);
    start.hard_state.commit = LogIndex{id};
    start.entries = {{EntryType::kConfChange, Term{1}, LogIndex{2}, Payload(change)}};
    if (id == 1) start.entries.push_back({EntryType::kNormal, Term{1}, LogIndex{3}, Payload("x")});
    return {options, start};
  }
  static void Apply(Core& core) {
    Drive(core);
    ASSERT_TRUE(core.ApplyConfChange({1, ConfChangeType::kRemoveNode, MemberId{4}, ""}).ok());
    core.Applied(LogIndex{2});
  }
  void Campaign() {
    candidate.Campaign();
    for (int round = 0; round < 2; ++round) {
      for (const Message& ask : Drive(candidate)) {
        if (ask.to == voter.id()) voter.Step(ask);
      }
      for (const Message& answer : Drive(voter)) candidate.Step(answer);
    }
  }

  Core candidate = Make(1, "remove 4");
  Core voter = Make(2, "remove 4");
};

TEST(CoreTest, ACandidateLearnsFromAVoterThatItsChangeIsCommitted) {
  UnknownRemoval two;
  UnknownRemoval::Apply(two.voter);
  two.Campaign();
  EXPECT_EQ(two.candidate.role(), Role::kPreCandidate) << "a first round may succeed as it is";
  two.Campaign();
  ASSERT_EQ(two.candidate.committed(), LogIndex{2});
  EXPECT_EQ(two.candidate.role(), Role::kFollower);
  UnknownRemoval::Apply(two.candidate);
  two.Campaign();
  EXPECT_EQ(two.candidate.role(), Role::kLeader);
}

// The change may have been committed in the voter's term. If the voter only kept silent about it,
// these two would never elect a leader.
TEST(CoreTest, ACandidateLearnsOfACommitOnlyOnceItHasTheVotersTerm) {
  UnknownRemoval two;
  UnknownRemoval::Apply(two.voter);
  Message later = From(3, MessageType::kAppResp, two.candidate.term().value + 1);
  later.to = two.voter.id();
  two.voter.Step(later);
  ASSERT_EQ(two.voter.term(), two.candidate.term() + 1);
  for (int round = 0; round < 6 && two.candidate.committed() == LogIndex{1}; ++round) {
    two.Campaign();
  }
  ASSERT_EQ(two.candidate.committed(), LogIndex{2});
  EXPECT_EQ(two.candidate.term(), two.voter.term());
  UnknownRemoval::Apply(two.candidate);
  two.Campaign();
  EXPECT_EQ(two.candidate.role(), Role::kLeader);
}

TEST(CoreTest, ACandidateCommitsNothingThatDiffersFromTheVotersLog) {
  UnknownRemoval two{.voter = UnknownRemoval::Make(2, "another change in the same term")};
  UnknownRemoval::Apply(two.voter);
  for (int round = 0; round < 3; ++round) two.Campaign();
  EXPECT_EQ(two.candidate.committed(), LogIndex{1});
}

TEST(CoreTest, AVoterThatReplaysItsLogConfirmsNoChange) {
  UnknownRemoval two;
  ASSERT_EQ(two.voter.TakeEffects().committed.size(), 1U);  // and never applied
  for (int round = 0; round < 3; ++round) two.Campaign();
  EXPECT_EQ(two.candidate.committed(), LogIndex{1});
}

TEST(CoreTest, OnlyVotersOfTheAppliedConfigurationElect) {
  Options options = MakeOptions();
  options.pre_vote = false;
  Start start = MakeStart(3);
  start.conf_state.learners = {MemberId{4}};
  Core core(options, start);
  core.Campaign();
  Drive(core);
  for (const std::uint64_t from : {4U, 9U}) core.Step(From(from, MessageType::kVoteResp, 2));
  EXPECT_EQ(core.role(), Role::kCandidate);
  core.Step(From(3, MessageType::kVoteResp, 2));
  EXPECT_EQ(core.role(), Role::kLeader);
}

// A pre-vote must not change the state of the members that receive it.
TEST(CoreTest, AGrantedPreVoteMovesNeitherTermNorVote) {
  Core core(MakeOptions(), MakeStart(3));
  for (const std::uint64_t from : {2U, 3U}) {
    Message ask = From(from, MessageType::kPreVote, 7);
    ask.index = LogIndex{1};
    ask.log_term = Term{1};
    core.Step(ask);
    Effects effects = core.TakeEffects();
    EXPECT_FALSE(effects.hard_state);
    ASSERT_EQ(effects.messages.size(), 1U);
    EXPECT_FALSE(effects.messages[0].reject) << "to " << from;
    EXPECT_EQ(effects.messages[0].term, Term{7});
  }
  EXPECT_EQ(core.term(), Term{1});
}

TEST(CoreTest, ARefusedPreVoteNamesTheVotersTerm) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(From(2, MessageType::kPreVote, 7));  // a log that lacks everything
  const std::vector<Message> sent = Drive(core);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_TRUE(sent[0].reject);
  EXPECT_EQ(sent[0].term, Term{1});
}

TEST(CoreTest, AStalePreVoteGetsAnExplicitRejection) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(From(2, MessageType::kHeartbeat, 5));
  Drive(core);
  core.Step(From(3, MessageType::kPreVote, 4));
  const std::vector<Message> sent = Drive(core);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_TRUE(sent[0].reject);
  EXPECT_EQ(sent[0].term, Term{5});
}

TEST(CoreTest, APreVoteCountsOnlyForTheTermThatItWasAskedFor) {
  Core core(MakeOptions(), MakeStart(3));
  core.Campaign();
  Drive(core);
  core.Step(From(2, MessageType::kPreVoteResp, 3));  // the response to a different pre-vote
  EXPECT_EQ(core.role(), Role::kPreCandidate);
  core.Step(From(2, MessageType::kPreVoteResp, 2));
  EXPECT_EQ(core.role(), Role::kCandidate);
}

TEST(CoreTest, ALearnerVotesButNeverCampaigns) {
  Start start = MakeStart(3);
  start.conf_state.voters = {MemberId{2}, MemberId{3}};
  start.conf_state.learners = {MemberId{1}};
  Core core(MakeOptions(), start);
  for (int tick = 0; tick < 50; ++tick) core.Tick();
  core.Campaign();
  EXPECT_EQ(core.role(), Role::kFollower);
  Message ask = From(2, MessageType::kVote, 5);
  ask.index = LogIndex{1};
  ask.log_term = Term{1};
  core.Step(ask);
  const std::vector<Message> sent = Drive(core);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_FALSE(sent[0].reject);
}

TEST(CoreTest, AMemberThatItsConfigurationDoesNotNameVotesButNeverCampaigns) {
  Start start = MakeStart(3);
  start.conf_state.voters = {MemberId{2}, MemberId{3}};
  Core core(MakeOptions(), start);
  for (int tick = 0; tick < 50; ++tick) core.Tick();
  core.Campaign();
  EXPECT_EQ(core.role(), Role::kFollower);
  Message ask = From(2, MessageType::kVote, 5);
  ask.index = LogIndex{1};
  ask.log_term = Term{1};
  core.Step(ask);
  const std::vector<Message> sent = Drive(core);
  ASSERT_EQ(sent.size(), 1U);
  EXPECT_FALSE(sent[0].reject);
}

TEST(CoreTest, NoCampaignWhileACommittedChangeIsNotApplied) {
  Core core(MakeOptions(), MakeStart(3));
  Message append = Append(2, 1, 1, {2}, 2);
  append.entries[0].type = EntryType::kConfChange;
  core.Step(append);
  Effects effects = core.TakeEffects();
  core.Persisted(effects.write_number);
  core.TakeEffects();
  core.Campaign();
  EXPECT_EQ(core.role(), Role::kFollower);
  core.Applied(LogIndex{2});
  core.Campaign();
  EXPECT_EQ(core.role(), Role::kPreCandidate);
}

TEST(CoreTest, NoCampaignWhileASnapshotIsBeingInstalled) {
  Core core(MakeOptions(), MakeStart(3));
  Snapshot snapshot;
  snapshot.metadata.index = LogIndex{9};
  snapshot.metadata.term = Term{2};
  snapshot.metadata.conf_state = MakeStart(3).conf_state;
  Message message = From(2, MessageType::kSnap, 2);
  message.snapshot = std::make_shared<const Snapshot>(snapshot);
  core.Step(message);
  core.Persisted(core.TakeEffects().write_number);
  core.Campaign();
  EXPECT_EQ(core.role(), Role::kFollower);
  core.Applied(LogIndex{9});
  core.Campaign();
  EXPECT_EQ(core.role(), Role::kPreCandidate);
}

TEST(CoreTest, TheElectionTimeoutIsRedrawnWithinItsRange) {
  std::uint64_t drawn = 0;
  Options options = MakeOptions();
  options.random = [&drawn] { return drawn++; };
  Core core(options, MakeStart(3));
  std::set<std::uint32_t> timeouts;
  for (int election = 0; election < 30; ++election) {
    std::uint32_t ticks = 0;
    do {
      core.Tick();
      ++ticks;
    } while (Drive(core).empty());  // until it asks for pre-votes
    timeouts.insert(ticks);
    EXPECT_GE(ticks, options.election_ticks);
    EXPECT_LT(ticks, 2 * options.election_ticks);
  }
  EXPECT_GE(timeouts.size(), 5U);
}

}  // namespace
}  // namespace quorate::server::raft
