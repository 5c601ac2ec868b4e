// Lost proposals: their clients get an error long before the timeout.
#include <gtest/gtest.h>

#include "foundation/base/etcd_errors.h"
#include "server/node/driver.h"
#include "tests/server/node/members.h"

namespace quorate::test {
namespace {

using std::chrono::milliseconds;

// The outcome of a proposal in flight to a crashed leader is unknown, and its client is told so as
// soon as the next leader's first entry is applied. A proposal made after the crash was reported
// waits for the next leader.
TEST(DriverTest, ALeaderCrashFailsInFlightProposalsFastAndLaterOnesSucceed) {
  Members cluster(3);
  const std::uint64_t leader = cluster.Elect();
  const std::uint64_t one = leader % 3 + 1;
  const std::uint64_t other = one % 3 + 1;
  cluster.Crash(leader);
  const Members::Answer doubtful = cluster.Propose(one, "sent to nobody");
  cluster.Settle();
  cluster.driver(one).ReportGone(MemberId{leader});
  cluster.driver(other).ReportGone(MemberId{leader});
  cluster.Settle();
  EXPECT_EQ(cluster.driver(one).leader(), MemberId{0});
  const Members::Answer later = cluster.Propose(one, "later");
  cluster.Settle();
  EXPECT_FALSE(doubtful->has_value());
  cluster.Pass(std::chrono::milliseconds(700));  // less than the election timeout
  ASSERT_TRUE(doubtful->has_value());
  EXPECT_EQ((*doubtful)->error().message,
            "etcdserver: request timed out, possibly due to previous leader failure");
  ASSERT_TRUE(later->has_value());
  EXPECT_TRUE((*later)->ok());
  EXPECT_EQ(cluster.texts(other), std::vector<std::string>{"later"});
}

// Regression: a follower's connection to a healthy leader closed with a write in flight. The client
// waited seven seconds for "request timed out".
TEST(DriverTest, AProposalLostWithAConnectionIsAnsweredOnceTheLeaderIsHeardAgain) {
  Members cluster(3);
  const std::uint64_t leader = cluster.Elect();
  const std::uint64_t one = Other(leader);
  cluster.Cut(one);
  const Members::Answer lost = cluster.Propose(one, "lost");
  cluster.Settle(2);
  cluster.Join(one);
  cluster.driver(one).ReportUnreachable(MemberId{leader});
  const Members::Answer later = cluster.Propose(one, "later");
  cluster.Pass(milliseconds(300));
  ASSERT_TRUE(lost->has_value() && !(*lost)->ok());
  EXPECT_EQ((*lost)->error(), errors::TimedOut());
  ASSERT_TRUE(later->has_value());
  EXPECT_TRUE((*later)->ok());
  EXPECT_EQ(cluster.texts(one), std::vector<std::string>{"later"});
}

TEST(DriverTest, AProposalThatTheLeaderAcceptedIsNotReportedLost) {
  Members cluster(3);
  const std::uint64_t leader = cluster.Elect();
  const std::uint64_t one = Other(leader);
  cluster.at(one).wal_held = cluster.at(Third(leader)).wal_held = true;  // slow disks
  const Members::Answer slow = cluster.Propose(one, "slow");
  cluster.Settle(2);
  cluster.driver(one).ReportUnreachable(MemberId{leader});
  cluster.Pass(milliseconds(500));
  EXPECT_FALSE(slow->has_value());
  cluster.at(one).wal_held = cluster.at(Third(leader)).wal_held = false;
  cluster.Settle();
  ASSERT_TRUE(slow->has_value());
  EXPECT_TRUE((*slow)->ok());
}

TEST(DriverTest, AProposalLostInATransferIsAnsweredByTheNextLeader) {
  Members cluster(3);
  const std::uint64_t leader = cluster.Elect();
  const std::uint64_t next = Other(leader);
  const std::uint64_t third = Third(leader);
  cluster.at(next).wal_held = true;  // so that it takes a while
  cluster.Propose(leader, "first");
  cluster.Settle(5);
  cluster.driver(leader).TransferLeadership(MemberId{next}, [](const Status&) {});
  cluster.Settle(2);
  const Members::Answer dropped = cluster.Propose(third, "dropped");
  cluster.Settle(3);
  cluster.at(next).wal_held = false;
  for (int i = 0; i < 60 && cluster.driver(leader).leader() == MemberId{leader}; ++i)
    cluster.Round();
  cluster.Cut(leader);  // before it can pass the proposal on
  cluster.Pass(milliseconds(400));
  EXPECT_EQ(cluster.driver(third).leader(), MemberId{next});
  ASSERT_TRUE(dropped->has_value() && !(*dropped)->ok());
  EXPECT_EQ((*dropped)->error(), errors::TimedOutByLeaderFailure());
}

}  // namespace
}  // namespace quorate::test
