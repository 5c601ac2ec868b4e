// What a Core infers from its initial log, and how it handles messages that no correct member would
// send.
#include <gtest/gtest.h>

#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "tests/server/raft/core_fixture.h"

namespace quorate::server::raft {
namespace {

TEST(CoreTest, OfTwoChangesInTheLogTheEarlierIsCommitted) {
  Start start = MakeStart(3);
  for (std::uint64_t index = 2; index <= 5; ++index) {
    start.entries.push_back({index % 2 == 0 ? EntryType::kConfChange : EntryType::kNormal, Term{1},
                             LogIndex{index}, Payload("x")});
  }
  const Core core(MakeOptions(), start);
  EXPECT_EQ(core.committed(), LogIndex{2});
}

TEST(CoreTest, ALogThatLacksCommittedEntriesIsDataLoss) {
  Start start = MakeStart(3);
  start.hard_state.commit = LogIndex{9};
  const Status status = Core::Validate(MakeOptions(), start);
  ASSERT_FALSE(status.ok());
  EXPECT_EQ(status.error().code, Code::kDataLoss);
}

TEST(CoreTest, AStateMachineAheadOfItsLogIsDataLoss) {
  Start start = MakeStart(3);
  start.applied = LogIndex{9};
  const Status status = Core::Validate(MakeOptions(), start);
  ASSERT_FALSE(status.ok());
  EXPECT_EQ(status.error().code, Code::kDataLoss);
}

// An address was given to another member, or a proxy mixed two connections up.
TEST(CoreTest, IgnoresAMessageMeantForAnotherMember) {
  Core core(MakeOptions(), MakeStart(3));
  core.Campaign();
  Drive(core);
  Message vote = From(2, MessageType::kPreVoteResp, 2);
  vote.to = MemberId{3};
  core.Step(vote);
  EXPECT_EQ(core.role(), Role::kPreCandidate);
  Message append = Append(4, 1, 1, {4});
  append.to = MemberId{3};
  core.Step(append);
  EXPECT_TRUE(Drive(core).empty());
  EXPECT_EQ(core.last_index(), LogIndex{1});
  EXPECT_EQ(core.term(), Term{1});
}

// The leader counts an acknowledgement that this member has no entries for.
TEST(CoreTest, ACommitIndexBeyondTheLogIsReportedAndIgnored) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2}));
  Drive(core);
  Message beat = From(2, MessageType::kHeartbeat, 2);
  beat.commit = LogIndex{9};
  core.Step(beat);
  const Effects effects = core.TakeEffects();
  EXPECT_EQ(effects.lost_index, LogIndex{9});
  EXPECT_TRUE(effects.messages.empty());
  EXPECT_EQ(core.committed(), LogIndex{1});
}

TEST(CoreTest, ASecondLeaderInOurTermIsIgnored) {
  Options options = MakeOptions();
  options.pre_vote = false;
  Core core(options, MakeStart(3));
  core.Campaign();
  Drive(core);
  core.Step(From(2, MessageType::kVoteResp, 2));
  Drive(core);
  ASSERT_EQ(core.role(), Role::kLeader);
  core.Step(Append(2, 1, 1, {2, 2}, 3));
  EXPECT_EQ(core.role(), Role::kLeader);
  EXPECT_EQ(core.last_index(), LogIndex{2});
  EXPECT_EQ(core.committed(), LogIndex{1});
  EXPECT_FALSE(core.TakeEffects().notes.empty());
}

// After the largest number there is no next term and no next index: both would be 0.
TEST(CoreTest, MessagesWithHugeNumbersOrNoTermAreDropped) {
  constexpr std::uint64_t kHuge = 1ULL << 63U;
  std::vector<Message> messages = {
      From(2, MessageType::kHeartbeat, kHuge), From(2, MessageType::kVote, kHuge),
      From(2, MessageType::kHeartbeat, 0), Append(0, 1, 1, {1}), SnapshotAt(kHuge, 2, {1, 2, 3})};
  messages.push_back(Acknowledgement(2, 2, LogIndex{kHuge}));
  for (const Message& message : messages) {
    Core core(MakeOptions(), MakeStart(3));
    core.Step(message);
    const Effects effects = core.TakeEffects();
    ASSERT_EQ(effects.notes.size(), 1U) << ToString(message.type);
    EXPECT_EQ(effects.notes[0].level, Note::Level::kWarn);
    EXPECT_TRUE(effects.messages.empty());
    EXPECT_FALSE(effects.snapshot);
    EXPECT_EQ(core.term(), Term{1});
    EXPECT_EQ(core.leader(), MemberId{});
    EXPECT_EQ(core.last_index(), LogIndex{1});
  }
}

TEST(CoreTest, AnAppendWithNonConsecutiveEntriesIsDropped) {
  Message gap = Append(3, 1, 1, {3, 3});
  gap.entries[1].index = LogIndex{7};
  const Message back_in_time = Append(3, 1, 1, {3, 2});
  const Message from_the_future = Append(3, 1, 1, {4});
  for (const Message& message : {gap, back_in_time, from_the_future}) {
    Core core(MakeOptions(), MakeStart(3));
    core.Step(message);
    EXPECT_TRUE(Drive(core).empty());
    EXPECT_EQ(core.last_index(), LogIndex{1});
  }
}

// The WAL's reader refuses an entry of term 0, so the member could not start again.
TEST(CoreTest, AnEmptyLogTakesNothingOfTermZero) {
  Message snapshot = SnapshotAt(5, 0, {1, 2, 3});
  snapshot.term = Term{3};
  for (const Message& message : {Append(3, 0, 0, {0}), snapshot}) {
    Core core(MakeOptions(), Start{});
    core.Step(message);
    EXPECT_TRUE(Drive(core).empty());
    EXPECT_EQ(core.last_index(), LogIndex{0});
  }
}

TEST(CoreTest, ASnapshotOfATermBeforeACommittedEntryIsDropped) {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(3, 1, 1, {3}, 2));
  Drive(core);
  Message snapshot = SnapshotAt(5, 2, {1, 2, 3});
  snapshot.term = Term{3};
  core.Step(snapshot);
  EXPECT_TRUE(Drive(core).empty());
  EXPECT_EQ(core.last_index(), LogIndex{2});
}

// Has committed the entries 2 to 4 of term 2.
Core MakeNewestCopy() {
  Core core(MakeOptions(), MakeStart(3));
  core.Step(Append(2, 1, 1, {2, 2, 2}, 4));
  Drive(core);
  return core;
}

// Two members were restored from older copies and elected a leader. The third acknowledged its own
// commit index, and went on serving its own data.
TEST(CoreTest, ALeaderThatContradictsACommittedEntryIsReportedAndGetsNoAnswer) {
  Message same_term = Append(2, 2, 2, {2});
  same_term.entries[0].data = Payload("another write");
  Message probe = Append(2, 3, 2, {});
  probe.context = DigestOf(same_term.entries[0]);
  for (const Message& message :
       {Append(3, 2, 2, {3}), Append(3, 3, 3, {}), SnapshotAt(3, 3, {1, 2, 3}), same_term, probe}) {
    Core core = MakeNewestCopy();
    core.Step(message);
    EXPECT_EQ(Core(core).TakeEffects().diverged_index, LogIndex{3});
    EXPECT_TRUE(Drive(core).empty());
  }
}

TEST(CoreTest, ACompactedLogTellsAContradictionFromADelayedAppend) {
  Core core = MakeNewestCopy();
  core.CompactLog(LogIndex{4});
  core.Step(Append(3, 1, 1, {2, 2}));
  EXPECT_EQ(core.TakeEffects().diverged_index, LogIndex{});
  core.Step(Append(3, 1, 1, {2, 3}));
  EXPECT_EQ(core.TakeEffects().diverged_index, LogIndex{3});
}

TEST(CoreTest, AReadIndexThatIsOfAnEarlierTermInOurLogServesNoRead) {
  Core core = MakeNewestCopy();
  core.Step(From(2, MessageType::kHeartbeat, 3));
  Message answer = From(2, MessageType::kReadIndexResp, 3);
  answer.index = LogIndex{4};
  answer.entries.emplace_back();
  core.Step(answer);
  EXPECT_TRUE(core.TakeEffects().reads.empty());
}

// Such a member may run etcd or an earlier release, which do not stop by themselves.
TEST(CoreTest, AMemberThatAcknowledgedMoreThanTheLeaderHasNeitherCountsNorReads) {
  Core core = MakeLeader(MakeOptions(), MakeStart(3));
  std::vector<Payload> write{Payload("x")};
  const LogIndex next = core.last_index() + 1;
  core.Step(Acknowledgement(3, 2, next));
  core.Propose(write);
  Drive(core);
  core.Step(Acknowledgement(3, 2, next));
  EXPECT_LT(core.committed(), next);
  core.Step(Acknowledgement(2, 2, next));
  Drive(core);
  for (const std::uint64_t member : {2U, 3U}) {
    Message read = From(member, MessageType::kReadIndex, 0);
    read.entries.emplace_back();
    core.Step(read);
    EXPECT_EQ(Drive(core).size(), member == 2 ? 1U : 0U);
  }
}

TEST(CoreTest, AStoredTermThatWouldOverflowIsRefused) {
  Start start = MakeStart(3);
  start.hard_state.term = Term{UINT64_MAX};
  const Status valid = Core::Validate(MakeOptions(), start);
  ASSERT_FALSE(valid.ok());
  EXPECT_EQ(valid.error().code, Code::kDataLoss);
}

// No sequence of remote messages may stop the process or move the commit index past the log.
TEST(CoreTest, ArbitraryMessagesNeverBreakIt) {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    std::mt19937_64 random(seed);
    const auto small = [&] {
      static constexpr std::uint64_t kOdd[] = {0, 1, 2, 3, 4, 5, 6, 7, 8, 1ULL << 62, ~0ULL};
      return kOdd[random() % (random() % 8 == 0 ? 11 : 9)];
    };
    Core core(MakeOptions(), MakeStart(1 + seed % 4));
    for (int step = 0; step < 300; ++step) {
      Message message;
      message.type = static_cast<MessageType>(random() % (kMessageTypeLast + 2));
      message.to = MemberId{random() % 10 == 0 ? 2U : 1U};
      message.from = MemberId{random() % 5};
      message.term = Term{random() % 3 == 0 ? small() : core.term().value};
      message.log_term = Term{small()};
      message.index = LogIndex{small()};
      message.commit = LogIndex{small()};
      message.reject = random() % 2 == 0;
      message.reject_hint = LogIndex{small()};
      for (std::uint64_t n = random() % 4; n > 0; --n) {
        Entry entry;
        entry.type = static_cast<EntryType>(random() % 3);
        entry.term = random() % 3 == 0 ? Term{small()} : message.log_term;
        entry.index = message.index + message.entries.size() + 1;
        message.entries.push_back(entry);
      }
      if (random() % 2 == 0) {
        Snapshot snapshot;
        snapshot.metadata.index = LogIndex{small()};
        snapshot.metadata.term = Term{small()};
        for (std::uint64_t n = random() % 4; n > 0; --n) {
          snapshot.metadata.conf_state.voters.push_back(MemberId{random() % 4});
        }
        message.snapshot = std::make_shared<const Snapshot>(std::move(snapshot));
      }
      if (random() % 4 == 0) message.context = std::string(random() % 17, 'c');
      core.Step(std::move(message));
      if (random() % 4 == 0) core.Tick();
      if (random() % 8 == 0) core.Campaign();
      if (random() % 2 != 0) continue;
      const Effects effects = core.TakeEffects();
      if (effects.write_number != 0) core.Persisted(effects.write_number);
      if (effects.snapshot) core.Applied(effects.snapshot->metadata.index);
      if (!effects.committed.empty()) core.Applied(effects.committed.back().index);
    }
    ASSERT_LE(core.committed(), core.last_index());
  }
}

}  // namespace
}  // namespace quorate::server::raft
