#include "tests/server/raft/core_fixture.h"

#include <gtest/gtest.h>

#include <memory>
#include <utility>

#include "server/raft/quorum.h"

namespace quorate::server::raft {

Options MakeOptions() {
  Options options;
  options.id = MemberId{1};
  options.random = [] { return std::uint64_t{3}; };
  return options;
}

Start MakeStart(std::uint64_t voters) {
  Start start;
  start.compacted = {LogIndex{1}, Term{1}};
  start.applied = LogIndex{1};
  start.hard_state = {Term{1}, MemberId{}, LogIndex{1}};
  for (std::uint64_t id = 1; id <= voters; ++id) start.conf_state.voters.push_back(MemberId{id});
  return start;
}

Message From(std::uint64_t from, MessageType type, std::uint64_t term) {
  Message message;
  message.type = type;
  message.from = MemberId{from};
  message.to = MemberId{1};
  message.term = Term{term};
  return message;
}

Message Append(std::uint64_t term, std::uint64_t previous, std::uint64_t previous_term,
               const std::vector<std::uint64_t>& terms, std::uint64_t commit) {
  Message message = From(2, MessageType::kApp, term);
  message.index = LogIndex{previous};
  message.log_term = Term{previous_term};
  message.commit = LogIndex{commit};
  for (std::uint64_t entry_term : terms) {
    message.entries.push_back(
        {EntryType::kNormal, Term{entry_term}, LogIndex{++previous}, Payload("x")});
  }
  return message;
}

std::vector<Message> Drive(Core& core) {
  std::vector<Message> sent;
  while (core.HasEffects()) {
    Effects effects = core.TakeEffects();
    if (effects.write_number != 0) core.Persisted(effects.write_number);
    if (!effects.committed.empty()) core.Applied(effects.committed.back().index);
    for (Message& message : effects.messages) sent.push_back(std::move(message));
  }
  return sent;
}

Core MakeLeader(const Options& options, Start start) {
  Core core(options, std::move(start));
  core.Campaign();
  Drive(core);
  for (const MessageType vote : {MessageType::kPreVoteResp, MessageType::kVoteResp}) {
    for (std::uint64_t voter = 2; voter <= Majority(core.config().voters().size()); ++voter) {
      core.Step(From(voter, vote, 2));
    }
    Drive(core);
  }
  EXPECT_EQ(core.role(), Role::kLeader);
  return core;
}

Message Acknowledgement(std::uint64_t from, std::uint64_t term, LogIndex index) {
  Message message = From(from, MessageType::kAppResp, term);
  message.index = index;
  return message;
}

Message SnapshotAt(std::uint64_t index, std::uint64_t term,
                   const std::vector<std::uint64_t>& voters) {
  Snapshot snapshot;
  snapshot.metadata.index = LogIndex{index};
  snapshot.metadata.term = Term{term};
  for (std::uint64_t voter : voters) {
    snapshot.metadata.conf_state.voters.push_back(MemberId{voter});
  }
  Message message = From(2, MessageType::kSnap, term);
  message.snapshot = std::make_shared<const Snapshot>(std::move(snapshot));
  return message;
}

}  // namespace quorate::server::raft
