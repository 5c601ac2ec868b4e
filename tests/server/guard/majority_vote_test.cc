#include "server/guard/majority_vote.h"

#include <gtest/gtest.h>

namespace quorate::server::guard {
namespace {

using Kind = MajorityVote::Kind;

const std::set<MemberId> kThree = {MemberId{1}, MemberId{2}, MemberId{3}};

TEST(MajorityVoteTest, NoMismatchIfAllRespondersAgree) {
  EXPECT_EQ(CountVotes({}, kThree).kind, Kind::kEqual);
  EXPECT_EQ(CountVotes({{MemberId{1}, 7}}, kThree).kind, Kind::kEqual);
  EXPECT_EQ(CountVotes({{MemberId{1}, 7}, {MemberId{2}, 7}, {MemberId{3}, 7}}, kThree).kind,
            Kind::kEqual);
}

TEST(MajorityVoteTest, TheValueOfAMajorityOfAllVotersWins) {
  const MajorityVote vote =
      CountVotes({{MemberId{1}, 7}, {MemberId{2}, 8}, {MemberId{3}, 7}}, kThree);
  EXPECT_EQ(vote.kind, Kind::kMinority);
  EXPECT_EQ(vote.right, 7U);
  EXPECT_EQ(vote.wrong, std::vector<MemberId>{MemberId{2}});
}

TEST(MajorityVoteTest, TwoOfThreeThatDifferAreUndecidedUntilTheThirdResponds) {
  EXPECT_EQ(CountVotes({{MemberId{1}, 7}, {MemberId{2}, 8}}, kThree).kind, Kind::kUndecided);
  EXPECT_EQ(CountVotes({{MemberId{1}, 7}, {MemberId{2}, 8}, {MemberId{3}, 9}}, kThree).kind,
            Kind::kUndecided);
  EXPECT_EQ(CountVotes({{MemberId{1}, 7}, {MemberId{2}, 8}}, {MemberId{1}, MemberId{2}}).kind,
            Kind::kUndecided);
}

TEST(MajorityVoteTest, ALearnerIsCheckedButDoesNotVote) {
  const MajorityVote vote =
      CountVotes({{MemberId{1}, 7}, {MemberId{2}, 7}, {MemberId{4}, 8}}, kThree);
  EXPECT_EQ(vote.kind, Kind::kMinority);
  EXPECT_EQ(vote.wrong, std::vector<MemberId>{MemberId{4}});
  EXPECT_EQ(CountVotes({{MemberId{1}, 7}, {MemberId{4}, 8}, {MemberId{5}, 8}}, kThree).kind,
            Kind::kUndecided);
}

}  // namespace
}  // namespace quorate::server::guard
