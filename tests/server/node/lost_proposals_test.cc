// When the clients of forwarded proposals are told that these are lost.
#include "server/node/lost_proposals.h"

#include <gtest/gtest.h>

namespace quorate::server::node {
namespace {

using std::chrono::seconds;

class LostProposalsTest : public testing::Test {
 protected:
  static LostProposals::Instant At(int time) { return LostProposals::Instant(seconds(time)); }

  LostProposals lost_{seconds(1)};
};

TEST_F(LostProposalsTest, ProposalsToACrashedLeaderAreLostOnceTheNextTermIsApplied) {
  EXPECT_EQ(lost_.TakeLost(Term{3}), std::nullopt);
  lost_.NoteLeaderEnded(Term{3}, 20);
  EXPECT_EQ(lost_.TakeLost(Term{3}), std::nullopt) << "the leader may have committed them";
  EXPECT_EQ(lost_.TakeLost(Term{4}), 20U);
  EXPECT_EQ(lost_.TakeLost(Term{5}), std::nullopt);
}

TEST_F(LostProposalsTest, ALeaderChangeMakesForwardedProposalsUncertain) {
  EXPECT_TRUE(lost_.NoteLeader(MemberId{2}, At(10), 0));
  EXPECT_EQ(lost_.TakeDoubtful(), 0U);
  EXPECT_FALSE(lost_.NoteLeader(MemberId{0}, At(11), 5)) << "none is known";
  EXPECT_FALSE(lost_.NoteLeader(MemberId{2}, At(12), 5)) << "it leads again";
  EXPECT_EQ(lost_.TakeDoubtful(), std::nullopt);
  EXPECT_TRUE(lost_.NoteLeader(MemberId{3}, At(13), 5));
  EXPECT_EQ(lost_.TakeDoubtful(), 5U);
  EXPECT_EQ(lost_.TakeDoubtful(), std::nullopt) << "one read index is enough";
}

TEST_F(LostProposalsTest, AProposalIsMissingOnceEverythingThatTheLeaderHadIsApplied) {
  lost_.NoteDisconnected(7);
  ASSERT_EQ(lost_.TakeDoubtful(), 7U);
  EXPECT_EQ(lost_.TakeMissing(LogIndex{99}), std::nullopt) << "the leader has not answered yet";
  lost_.NoteConfirmed(7);
  EXPECT_EQ(lost_.TakeMissing(LogIndex{99}), std::nullopt) << "appends may still be on their way";
  lost_.NoteTick(LogIndex{40});
  EXPECT_EQ(lost_.TakeMissing(LogIndex{39}), std::nullopt);
  EXPECT_EQ(lost_.TakeMissing(LogIndex{40}), 7U);
  EXPECT_EQ(lost_.TakeMissing(LogIndex{41}), std::nullopt);
}

TEST_F(LostProposalsTest, ARequestMadeShortlyBeforeAnElectionSawALeaderFailure) {
  lost_.NoteLeader(MemberId{2}, At(10), 0);
  EXPECT_FALSE(lost_.MetLeaderFailure(At(8)));
  EXPECT_TRUE(lost_.MetLeaderFailure(At(9)));
  EXPECT_FALSE(lost_.MetLeaderFailure(At(10)));
}

}  // namespace
}  // namespace quorate::server::node
