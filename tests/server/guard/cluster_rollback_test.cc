#include "server/guard/cluster_rollback.h"

#include <gtest/gtest.h>

#include "tests/sim/clock.h"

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
        [&](const auto&, const auto&, const auto& done) { done(answer); }, sim::Clock(),
        [](auto) { return false; });
  };
  EXPECT_TRUE(starts(ToJson(PendingAt(1, 1))));
  EXPECT_FALSE(starts(ToJson(RollbackState{.label = "earlier"})));
  EXPECT_FALSE(starts(R"({"label":"label","pending":1})"));
  EXPECT_FALSE(starts("[]"));
}

// For how many seconds a restored member with index 5 waits, up to 1000.
int SecondsWaited(std::size_t copies, const Result<std::string>& second,
                  const Result<std::string>& third = Error{Code::kUnavailable, "refused"}) {
  RollbackState own{"", true, Term{1}, LogIndex{5}, {}, copies};
  sim::Clock clock;
  int seconds = 0;
  AwaitRollbackTurn(
      MemberId{1}, own, {{MemberId{2}, {"b"}}, {MemberId{3}, {"c"}}},
      [&](const auto& urls, const auto&, const auto& done) {
        done(urls[0] == "b" ? second : third);
      },
      clock,
      [&](auto) {
        clock.Advance(std::chrono::seconds(1));
        return ++seconds < 1000;
      });
  return seconds;
}

TEST(ClusterRollbackTest, ARestoredMajorityWaitsOnlyForCopiesThatMayStillCome) {
  const std::string newer = ToJson(PendingAt(1, 9));
  EXPECT_EQ(SecondsWaited(3, newer, ToJson(PendingAt(1, 1))), 0);
  EXPECT_EQ(SecondsWaited(3, newer), 60);
  EXPECT_EQ(SecondsWaited(2, newer), 0);
  EXPECT_EQ(SecondsWaited(3, newer, newer), 120) << "the newer two have elected no leader";
  EXPECT_EQ(SecondsWaited(1, Error{Code::kUnavailable, "refused"}), 1000);
}

TEST(ClusterRollbackTest, ARestoredMemberDoesNotWaitBesideAnOrdinaryOneOrEtcd) {
  EXPECT_EQ(SecondsWaited(3, ToJson(RollbackState{})), 0);
  EXPECT_EQ(SecondsWaited(3, Error{Code::kNotFound, "404 page not found"}), 0);
}

TEST(ClusterRollbackTest, OnlyAnotherOwnerOrAPodFromASavedManifestSuggestsARestore) {
  const PodIdentity last{"owner", "1", "a"};
  EXPECT_FALSE(MayBeRestored(last, last));
  EXPECT_FALSE(MayBeRestored(last, {"owner", "2", "b"}));
  EXPECT_FALSE(MayBeRestored(last, {}));
  EXPECT_TRUE(MayBeRestored(last, {"owner", "1", "b"}));
  EXPECT_TRUE(MayBeRestored(last, {"other", "2", "b"}));
  EXPECT_TRUE(MayBeRestored({}, last));
}

}  // namespace
}  // namespace quorate::server::guard
