// A stalled disk: the cluster stays available while a majority can write, whichever member leads.
#include <gtest/gtest.h>

#include "server/node/driver.h"
#include "tests/server/node/members.h"

namespace quorate::test {
namespace {

using std::chrono::milliseconds;

bool Succeeded(const Members::Answer& answer) {
  return answer->has_value() && (*answer)->ok();
}

TEST(DriverTest, WritesContinueWhileTheLeadersDiskHangs) {
  Members cluster(3);
  const std::uint64_t leader = cluster.Elect();
  const std::uint64_t other = Other(leader);
  cluster.at(leader).wal_held = true;
  const Members::Answer first = cluster.Propose(other, "first");
  cluster.Settle();
  const Members::Answer second = cluster.Propose(other, "second");
  cluster.Pass(milliseconds(400));
  EXPECT_TRUE(Succeeded(first));
  EXPECT_TRUE(Succeeded(second)) << "it waits for the leader's disk";
}

TEST(DriverTest, ALeaderWhoseDiskHangsTransfersLeadership) {
  Members cluster(3);
  const std::uint64_t leader = cluster.Elect();
  const std::uint64_t other = Other(leader);
  cluster.at(leader).wal_held = true;
  const Members::Answer own = cluster.Propose(leader, "own");
  cluster.Pass(milliseconds(1500));
  EXPECT_NE(cluster.driver(other).leader(), MemberId{leader});
  EXPECT_NE(cluster.driver(other).leader(), MemberId{});
  const Members::Answer later = cluster.Propose(other, "later");
  cluster.Pass(milliseconds(100));
  EXPECT_TRUE(Succeeded(later));
  EXPECT_FALSE(own->has_value());

  cluster.at(leader).wal_held = false;
  cluster.Pass(milliseconds(200));
  EXPECT_TRUE(Succeeded(own));
  EXPECT_EQ(cluster.texts(leader), (std::vector<std::string>{"own", "later"}));
}

// Passing leadership around among slow disks would only cost time.
TEST(DriverTest, ALeaderStaysWhileNobodyElseCanWriteEither) {
  Members cluster(3);
  const std::uint64_t leader = cluster.Elect();
  for (std::uint64_t id = 1; id <= 3; ++id) cluster.at(id).wal_held = true;
  const Members::Answer slow = cluster.Propose(leader, "slow");
  cluster.Pass(milliseconds(2500));
  for (std::uint64_t id = 1; id <= 3; ++id) {
    EXPECT_EQ(cluster.driver(id).leader(), MemberId{leader});
    cluster.at(id).wal_held = false;
  }
  cluster.Settle();
  EXPECT_TRUE(Succeeded(slow));
}

}  // namespace
}  // namespace quorate::test
