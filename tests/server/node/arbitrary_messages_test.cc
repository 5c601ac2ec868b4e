// A peer can send anything. Raft does not keep the members consistent then, but no message may fail
// a CHECK in the core, the driver or the WAL writer. Made-up messages are mixed into the traffic of
// a working cluster, so that they meet every role, writes in flight and snapshot installations.
#include <gtest/gtest.h>

#include <array>
#include <cstdlib>
#include <iostream>
#include <map>

#include "foundation/base/log.h"
#include "server/wire/raftpb.h"
#include "tests/server/node/members.h"
#include "tests/support/seed.h"

namespace quorate::server::raft {
namespace {

// Most values are close to the receiver's own, because it drops the others at once.
class MessageGenerator {
 public:
  MessageGenerator(sim::Prng& random, const Core& receiver) : random_(random), core_(receiver) {}

  // A contradiction ends the receiver's part in the run, so most of them are drawn again.
  Message Make() {
    while (true) {
      Message message = MakeAny();
      Core copy = core_;
      copy.Step(message);
      if (copy.TakeEffects().diverged_index == LogIndex{} || random_.Chance(50)) return message;
    }
  }

 private:
  Message MakeAny() {
    using enum MessageType;
    Message message;
    message.type = static_cast<MessageType>(random_.Below(kMessageTypeLast + 1));
    if (random_.Chance(400)) message.type = OneOf(kApp, kApp, kAppResp, kSnap, kVoteResp);
    message.to = core_.id();
    message.from = OneOf(core_.leader(), AnyMember());
    message.term = Near(core_.term());
    message.index = AnyIndex();
    message.log_term = Near(core_.TermAt(message.index).value_or(core_.term()));
    message.commit = AnyIndex();
    message.reject = random_.Chance(300);
    message.reject_hint = AnyIndex();
    if (random_.Chance(300)) AppendBigEndian64(message.context, random_.Below(4));
    if (random_.Chance(200)) message.context = kTransferContext;
    for (std::uint64_t i = 1, count = random_.Below(4); i <= count; ++i) {
      message.entries.push_back(
          MakeEntry(message.index + i, OneOf(message.term, message.log_term)));
    }
    if (random_.Chance(900)) message.snapshot = MakeSnapshot();
    return message;
  }

  template <typename T, typename... More>
  T OneOf(T first, More... more) {
    return std::array{first, more...}.at(random_.Below(1 + sizeof...(more)));
  }

  template <typename Number>
  Number Near(Number number) {
    if (random_.Chance(10)) return Number{OneOf(0UL, 1UL << 62U, UINT64_MAX / 2, UINT64_MAX)};
    return random_.Chance(800) ? number : Number{number.value + random_.Below(5) - 2};
  }

  MemberId AnyMember() { return MemberId{random_.Below(5)}; }

  LogIndex AnyIndex() {
    return Near(
        OneOf(core_.first_index() - 1, core_.applied(), core_.committed(), core_.last_index()));
  }

  Entry MakeEntry(LogIndex index, Term term) {
    Entry entry{EntryType::kNormal, Near(term), Near(index), {}};
    if (random_.Chance(700)) entry.data = Payload(test::MakeRequest(random_.Next(), "made up"));
    if (random_.Chance(200)) {
      ConfChange change;
      change.type = static_cast<ConfChangeType>(random_.Below(4));
      change.member = AnyMember();
      entry.type = EntryType::kConfChange;
      entry.data = Payload(wire::EncodeConfChange(change));
    }
    if (random_.Chance(10)) entry.type = OneOf(EntryType::kConfChange, EntryType::kConfChangeV2);
    return entry;
  }

  std::shared_ptr<const Snapshot> MakeSnapshot() {
    auto snapshot = std::make_shared<Snapshot>();
    SnapshotMetadata& metadata = snapshot->metadata;
    metadata = {core_.config().ToConfState(), AnyIndex() + 1, Near(core_.term())};
    if (random_.Chance(200)) metadata.conf_state.voters.clear();
    if (random_.Chance(200)) metadata.conf_state.voters.push_back(AnyMember());
    if (random_.Chance(200)) metadata.conf_state.learners.push_back(AnyMember());
    return snapshot;
  }

  sim::Prng& random_;
  const Core& core_;
};

class ArbitraryMessagesTest : public testing::Test {
 protected:
  void SetUp() override { log::SetLevel(log::Level::kError); }
  void TearDown() override { log::SetLevel(log::Level::kInfo); }

  void RunSeed(std::uint64_t seed) {
    sim::Prng random(seed);
    node::Options options;
    options.snapshot_count = 5;
    options.catch_up_entries = 2;
    options.pre_vote = random.Chance(700);
    const std::uint64_t founders = 1 + random.Below(3);
    test::Members members(founders, options);
    if (random.Chance(800)) members.Elect();
    members.AddEmpty(founders + 1);
    for (int step = 0; step < 600; ++step) {
      test::SimMember& member = members.at(1 + random.Below(founders + 1));
      if (member.exit) continue;
      const Core& core = member.driver->core();
      if (random.Chance(500)) {
        std::vector messages{MessageGenerator(random, core).Make()};
        member.driver->Deliver(messages);
        ++messages_by_role_[core.role()];
        if (member.machine->held_install) ++messages_while_installing_;
      }
      AddLocalEvents(random, members, member);
      const Term term = core.term();
      const LogIndex applied = member.machine->state().applied;
      members.Settle(static_cast<int>(random.Below(3)));
      ASSERT_GE(core.term(), term);
      ASSERT_GE(member.machine->state().applied, applied);
      ASSERT_LE(member.machine->state().applied, core.committed());
    }
  }

  static void AddLocalEvents(sim::Prng& random, test::Members& members, test::SimMember& member) {
    test::Machine& machine = *member.machine;
    if (random.Chance(150)) members.Propose(member.id.value, "slow");
    if (random.Chance(50)) machine.prepare_steps = 10;
    if (random.Chance(50)) members.Read(member.id.value, node::Consistency::kLinearizable);
    if (random.Chance(30)) member.driver->Campaign();
    if (random.Chance(200)) members.clock().Advance(std::chrono::milliseconds(100));
    if (random.Chance(200)) member.wal_held = random.Chance(250);
    machine.hold_installs = random.Chance(500);
    if (machine.held_install && random.Chance(150)) std::exchange(machine.held_install, {})({});
  }

  std::map<Role, std::uint64_t> messages_by_role_;
  std::uint64_t messages_while_installing_ = 0;
};

TEST_F(ArbitraryMessagesTest, NoMessageFailsACheck) {
  if (const char* seed = std::getenv("QUORATE_NODE_SEED")) return RunSeed(std::stoull(seed));
  const char* wanted = std::getenv("QUORATE_NODE_SEEDS");
  const std::uint64_t seeds = std::max(200ULL, wanted == nullptr ? 0 : std::stoull(wanted));
  for (std::uint64_t seed = test::SeedBase(); seed < test::SeedBase() + seeds; ++seed) {
    std::cerr << "QUORATE_NODE_SEED=" << seed << "\n";  // a CHECK would not print a SCOPED_TRACE
    ASSERT_NO_FATAL_FAILURE(RunSeed(seed));
  }
  for (const Role role : {Role::kFollower, Role::kPreCandidate, Role::kCandidate, Role::kLeader}) {
    EXPECT_GT(messages_by_role_[role], seeds) << ToString(role);
  }
  EXPECT_GT(messages_while_installing_, seeds);
}

}  // namespace
}  // namespace quorate::server::raft
