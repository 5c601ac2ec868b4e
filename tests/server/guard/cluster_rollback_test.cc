#include "server/guard/cluster_rollback.h"

#include <gtest/gtest.h>

namespace quorate::server::guard {
namespace {

RollbackState PendingAt(std::uint64_t term, std::uint64_t index) {
  return {"label", true, Term{term}, LogIndex{index}};
}

// The ids of the members that may start, as digits.
std::string Starters(const std::map<MemberId, RollbackState>& states, std::size_t voters) {
  std::string ids;
  for (const auto& [id, state] : states) {
    if (IsRollbackTurn(id, states, voters)) ids += std::to_string(id.value);
  }
  return ids;
}

TEST(ClusterRollbackTest, TheSmallestQuorumWithTheNewestLogsStartsFirst) {
  std::map<MemberId, RollbackState> states{{MemberId{1}, PendingAt(3, 10)},
                                           {MemberId{2}, PendingAt(2, 50)},
                                           {MemberId{3}, PendingAt(2, 50)}};
  EXPECT_EQ(Starters(states, 3), "13");
  EXPECT_EQ(Starters(states, 4), "") << "the missing voter may have the newest log";
  states[MemberId{4}] = PendingAt(2, 49);
  EXPECT_EQ(Starters(states, 4), "123");
  states[MemberId{1}].pending = false;
  EXPECT_EQ(Starters(states, 4), "1234");
}

TEST(ClusterRollbackTest, OnlyAWellFormedAnswerWithTheSameLabelCounts) {
  const auto starts = [](const std::string& answer) {
    return AwaitRollbackTurn(
        MemberId{1}, PendingAt(1, 1), {{MemberId{2}, {"http://b"}}},
        [&](const auto&, const auto&, const auto& done) { done(answer); },
        [](auto) { return false; });
  };
  EXPECT_TRUE(starts(ToJson(PendingAt(1, 1))));
  EXPECT_FALSE(starts(ToJson(RollbackState{.label = "earlier"})));
  EXPECT_FALSE(starts(R"({"label":"label","pending":1})"));
  EXPECT_FALSE(starts("[]"));
}

}  // namespace
}  // namespace quorate::server::guard
