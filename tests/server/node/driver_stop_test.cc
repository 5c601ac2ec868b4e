// A member that is told to stop: the handover of leadership, and the requests that still wait.
#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <vector>

#include "foundation/base/etcd_errors.h"
#include "tests/server/node/members.h"

namespace quorate::test {
namespace {

TEST(DriverTest, AStoppingLeaderHandsOverFirstAndAnswersEverybody) {
  Members members(3);
  const std::uint64_t leader = members.Elect();
  bool stopped = false;
  members.driver(leader).Stop([&] { stopped = true; });
  const auto parked = members.Propose(leader, "late");
  members.Pass(3 * server::node::Options().heartbeat_interval);
  EXPECT_TRUE(stopped);
  EXPECT_NE(members.driver(Other(leader)).leader(), MemberId{leader});
  EXPECT_NE(members.driver(Other(leader)).leader(), MemberId{});
  ASSERT_TRUE(parked->has_value());
  const auto after = members.Propose(leader, "too late");
  ASSERT_TRUE(after->has_value());
  EXPECT_EQ((*after)->error(), errors::Stopped());
}

TEST(DriverTest, AStoppingLeaderLosesNoProposalOfAnyMember) {
  Members members(3);
  const std::uint64_t leader = members.Elect();
  bool stopped = false;
  members.driver(leader).Stop([&] { stopped = true; });
  std::vector<Members::Answer> answers;
  int rounds_without_leader = 0;
  for (int round = 0; round < 30; ++round) {
    for (const std::uint64_t id : {leader, Other(leader), Third(leader)}) {
      answers.push_back(members.Propose(id, "w"));
      if (members.driver(id).leader() == MemberId{}) ++rounds_without_leader;
      EXPECT_FALSE(members.driver(id).is_leaderless());
    }
    members.Round();
  }
  members.Settle(60);
  members.Pass(3 * server::node::Options().heartbeat_interval);
  EXPECT_TRUE(stopped);
  EXPECT_GT(rounds_without_leader, 0);
  for (const Members::Answer& answer : answers) {
    ASSERT_TRUE(answer->has_value());
    EXPECT_TRUE((*answer)->ok()) << (*answer)->error().message;
  }
}

// Posts itself again in every turn, as a long read does.
void RunForever(server::node::Driver& driver, const std::shared_ptr<int>& turns) {
  ++*turns;
  driver.Post([&driver, turns] { RunForever(driver, turns); });
}

TEST(DriverTest, AStoppedNodeKeepsNoPostedFunction) {
  Members members(3);
  const std::uint64_t follower = Other(members.Elect());
  const auto turns = std::make_shared<int>(0);
  RunForever(members.driver(follower), turns);
  bool stopped = false;
  members.driver(follower).Stop([&] { stopped = true; });
  members.Settle();
  ASSERT_TRUE(stopped);
  EXPECT_GT(*turns, 1);
  EXPECT_EQ(turns.use_count(), 1);
}

// All members are told to stop at once: the heir stepped forward, took the leader's office, and
// went away before it was elected. The old leader used to wait its whole request time, seven
// seconds, for a successor that could not come.
TEST(DriverTest, AStoppingLeaderWaitsForNoHeirThatWentAway) {
  Members members(3);
  const std::uint64_t leader = members.Elect();
  bool stopped = false;
  members.driver(leader).Stop([&] { stopped = true; });
  for (int i = 0; i < 60 && members.driver(leader).leader() == MemberId{leader}; ++i) {
    members.Round();
  }
  ASSERT_EQ(members.driver(leader).leader(), MemberId{});
  ASSERT_FALSE(stopped);
  members.Cut(Other(leader));
  members.Cut(Third(leader));
  members.Settle();
  EXPECT_TRUE(stopped);
}

TEST(DriverTest, AStoppingLeaderWaitsTwoElectionTimeoutsAtMostForAnHeirThatHangs) {
  Members members(3);
  const std::uint64_t leader = members.Elect();
  members.at(Other(leader)).wal_held = true;
  members.at(Third(leader)).wal_held = true;
  bool stopped = false;
  members.driver(leader).Stop([&] { stopped = true; });
  members.Settle();
  EXPECT_FALSE(stopped);
  members.Pass(2 * server::node::Options().election_timeout +
               server::node::Options().heartbeat_interval);
  EXPECT_TRUE(stopped);
}

}  // namespace
}  // namespace quorate::test
