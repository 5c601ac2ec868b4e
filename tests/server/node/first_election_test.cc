// Which members campaign soon after their start, and when.
#include "server/node/first_election.h"

#include <gtest/gtest.h>

#include <vector>

namespace quorate::server::node {
namespace {

using std::chrono::seconds;

constexpr MemberId kNobody{0};
const std::vector<MemberId> kThree{MemberId{1}, MemberId{2}, MemberId{3}};

FirstElection::Instant At(int time) {
  return FirstElection::Instant(seconds(time));
}

// The ticks until a connected member of a three-member cluster campaigns; 0: it never does.
int TicksUntilCampaign(std::uint64_t self) {
  FirstElection election(MemberId{self}, true);
  for (int tick = 1; tick <= 20; ++tick) {
    if (election.CampaignsEarly(kNobody, kThree, true)) return tick;
  }
  return 0;
}

TEST(FirstElectionTest, TheOnlyVoterCampaignsAtOnceAndOnce) {
  FirstElection election(MemberId{1}, true);
  EXPECT_TRUE(election.CampaignsAlone(At(10), {MemberId{1}}));
  EXPECT_FALSE(election.CampaignsAlone(At(10), {MemberId{1}}));
}

TEST(FirstElectionTest, AnInitialMemberWaitsBeforeCampaigning) {
  FirstElection election(MemberId{1}, true);
  election.ListenUntil(At(12));
  EXPECT_FALSE(election.CampaignsAlone(At(11), {MemberId{1}}));
  EXPECT_TRUE(election.CampaignsAlone(At(12), {MemberId{1}}));
}

TEST(FirstElectionTest, AMemberThatStartedAmongOthersNeverCampaignsAlone) {
  FirstElection election(MemberId{1}, true);
  EXPECT_FALSE(election.CampaignsAlone(At(10), {})) << "it does not know the members yet";
  EXPECT_FALSE(election.CampaignsAlone(At(11), kThree));
  EXPECT_FALSE(election.CampaignsAlone(At(12), {MemberId{1}})) << "the others were removed";
}

TEST(FirstElectionTest, ConnectedVotersCampaignTwoTicksApart) {
  EXPECT_EQ(TicksUntilCampaign(1), 2);
  EXPECT_EQ(TicksUntilCampaign(2), 4);
  EXPECT_EQ(TicksUntilCampaign(3), 6);
  EXPECT_EQ(TicksUntilCampaign(4), 0) << "a learner";
}

TEST(FirstElectionTest, AnInterruptedConnectionRestartsTheWait) {
  FirstElection election(MemberId{1}, true);
  EXPECT_FALSE(election.CampaignsEarly(kNobody, kThree, true));
  EXPECT_FALSE(election.CampaignsEarly(kNobody, kThree, false));
  EXPECT_FALSE(election.CampaignsEarly(kNobody, kThree, true));
  EXPECT_TRUE(election.CampaignsEarly(kNobody, kThree, true));
  EXPECT_FALSE(election.early());
}

TEST(FirstElectionTest, ALeaderThatIsHeardEndsTheWait) {
  FirstElection election(MemberId{1}, true);
  EXPECT_FALSE(election.CampaignsEarly(kNobody, kThree, true));
  EXPECT_FALSE(election.CampaignsEarly(MemberId{2}, kThree, true));
  EXPECT_FALSE(election.early());
}

}  // namespace
}  // namespace quorate::server::node
