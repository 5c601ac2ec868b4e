#include "server/raft/write_gate.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <vector>

namespace quorate::server::raft {
namespace {

Message Acknowledge(std::uint64_t index, std::uint64_t to = 2, std::uint64_t term = 1) {
  Message message;
  message.type = MessageType::kAppResp;
  message.to = MemberId{to};
  message.term = Term{term};
  message.index = LogIndex{index};
  return message;
}

// The indexes of the acknowledgements that may leave now.
std::vector<std::uint64_t> Released(WriteGate& gate) {
  std::vector<Message> messages;
  gate.Release(messages);
  std::vector<std::uint64_t> indexes;
  indexes.reserve(messages.size());
  for (const Message& message : messages) indexes.push_back(message.index.value);
  return indexes;
}

using Indexes = std::vector<std::uint64_t>;

TEST(WriteGateTest, AMessageIsSentWhenItsWriteIsDurable) {
  WriteGate gate;
  gate.Add(Acknowledge(1));
  EXPECT_EQ(gate.NextWrite(), 1U);
  gate.JoinWrite();
  gate.Add(Acknowledge(2));
  EXPECT_EQ(gate.NextWrite(), 2U);
  gate.JoinWrite();
  EXPECT_EQ(Released(gate), Indexes{});
  EXPECT_EQ(gate.writes_in_flight(), 2U);
  gate.Persisted(1);
  EXPECT_EQ(Released(gate), Indexes{1});
  EXPECT_FALSE(gate.empty());
  gate.Persisted(2);
  EXPECT_EQ(Released(gate), Indexes{2});
  EXPECT_TRUE(gate.empty());
}

TEST(WriteGateTest, AMessageWithoutANewWriteWaitsForTheLastWrite) {
  WriteGate gate;
  gate.NextWrite();
  gate.JoinWrite();
  gate.Add(Acknowledge(1));
  gate.JoinWrite();
  EXPECT_EQ(Released(gate), Indexes{});
  gate.Persisted(1);
  EXPECT_EQ(Released(gate), Indexes{1});
  gate.Add(Acknowledge(2));
  gate.JoinWrite();
  EXPECT_EQ(Released(gate), Indexes{2}) << "nothing is being written";
}

TEST(WriteGateTest, OneAcknowledgementPerWriteIsEnough) {
  WriteGate gate;
  gate.Add(Acknowledge(5));
  gate.Add(Acknowledge(7));
  gate.Add(Acknowledge(6));
  Message refusal = Acknowledge(3);
  refusal.reject = true;
  gate.Add(refusal);
  gate.Add(Acknowledge(8));
  gate.Add(Acknowledge(9, 3));
  gate.Add(Acknowledge(10, 3, 2));
  gate.NextWrite();
  gate.JoinWrite();
  gate.Add(Acknowledge(11, 3, 2));
  gate.NextWrite();
  gate.JoinWrite();
  gate.Persisted(2);
  EXPECT_EQ(Released(gate), (Indexes{7, 3, 8, 9, 10, 11}));
}

TEST(WriteGateTest, OurOwnVoteCountsOnceAndOnlyWhenItIsDurable) {
  WriteGate gate;
  gate.AddOwnVote(Term{4});
  EXPECT_FALSE(gate.empty());
  EXPECT_EQ(gate.TakeOwnVote(), std::nullopt) << "not even in a write";
  gate.NextWrite();
  gate.JoinWrite();
  EXPECT_EQ(gate.TakeOwnVote(), std::nullopt);
  gate.Persisted(1);
  EXPECT_EQ(gate.TakeOwnVote(), Term{4});
  EXPECT_EQ(gate.TakeOwnVote(), std::nullopt);
  gate.AddOwnVote(Term{5});
  gate.DropOwnVote();
  EXPECT_TRUE(gate.empty());
}

}  // namespace
}  // namespace quorate::server::raft
