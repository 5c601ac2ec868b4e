// Which members drain their clients under partial failures, with real Raft and a simulated clock.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <string>

#include "foundation/base/log.h"
#include "tests/sim/cluster/cluster.h"

namespace quorate::sim::cluster {
namespace {

class FitnessSimTest : public testing::TestWithParam<int> {
 protected:
  using Seconds = std::chrono::seconds;
  using Break = std::function<void(Cluster&, Member& leader, Member& follower)>;

  FitnessSimTest() { log::SetLevel(log::Level::kError); }

  static void Sample(Cluster& cluster, Time from, Time to, const std::function<void()>& look) {
    for (Time at = from; at < to; at += std::chrono::milliseconds(250))
      cluster.world().At(at, look);
  }

  // The fault lasts 20 s. Only the expected members ever drain, and from its fifth second they
  // always do.
  static void ExpectDraining(const std::string& expected, const Break& fault) {
    Plan plan;
    plan.seed = 1;
    plan.voters = GetParam();
    plan.think = std::chrono::milliseconds(100);
    plan.faults_until = Seconds(25);
    Cluster cluster(plan, "", false);
    std::map<MemberId, std::string> roles;
    cluster.world().At(Seconds(5), [&] {
      Member* leader = cluster.Leader();
      Member* follower = cluster.Pick(cluster.Pick(0) == leader ? 1 : 0);
      roles = {{leader->id(), "leader"}, {follower->id(), "follower"}};
      fault(cluster, *leader, *follower);
    });
    Sample(cluster, Seconds(5), plan.faults_until, [&] {
      std::string draining;
      for (const Member* member : cluster.Present()) {
        if (cluster.fitness().VerdictOf(*member).drains)
          draining += roles.emplace(member->id(), "other").first->second;
      }
      if (draining == expected || (draining.empty() && cluster.world().now() < Seconds(10))) return;
      cluster.world().Fail("draining: '" + draining + "', expected: '" + expected + "'");
    });
    EXPECT_EQ(cluster.Run().value_or(""), "");
  }
};

TEST_P(FitnessSimTest, AMemberWithAStalledDiskDrains) {
  ExpectDraining("leader",
                 [](Cluster&, Member& leader, Member&) { leader.disk_latency() = Seconds(60); });
  ExpectDraining("follower",
                 [](Cluster&, Member&, Member& follower) { follower.disk_latency() = Seconds(3); });
}

TEST_P(FitnessSimTest, AMemberWhoseLoopHangsDrains) {
  ExpectDraining("leader", [](Cluster&, Member& leader, Member&) { leader.Pause(true); });
  ExpectDraining("follower", [](Cluster&, Member&, Member& follower) { follower.Pause(true); });
}

TEST_P(FitnessSimTest, AFollowerThatIsCutFromTheLeaderInEitherDirectionDrains) {
  ExpectDraining("follower", [](Cluster& cluster, Member& leader, Member& follower) {
    cluster.network().Cut(leader.id(), follower.id(), 1, true);
  });
  ExpectDraining("follower", [](Cluster& cluster, Member& leader, Member& follower) {
    cluster.network().Cut(follower.id(), leader.id(), 1, true);
  });
}

TEST_P(FitnessSimTest, ALeaderThatCannotReceiveDrains) {
  ExpectDraining("leader", [](Cluster& cluster, Member& leader, Member&) {
    for (const Member* other : cluster.Present())
      cluster.network().Cut(other->id(), leader.id(), 1, true);
  });
}

TEST_P(FitnessSimTest, MembersThatAreEquallySlowKeepTheirClients) {
  for (const int latency : {600, 900, 1100, 1900, 2100, 3000, 60000}) {
    SCOPED_TRACE(latency);
    ExpectDraining("", [latency](Cluster& cluster, Member&, Member&) {
      for (Member* member : cluster.Present())
        member->disk_latency() = std::chrono::milliseconds(latency);
    });
  }
}

TEST_P(FitnessSimTest, TheLastRunningMemberKeepsItsClients) {
  ExpectDraining("", [](Cluster& cluster, Member&, Member& follower) {
    for (Member* member : cluster.Present()) {
      if (member != &follower) member->Crash(End::kProcess, std::nullopt);
    }
  });
}

TEST_P(FitnessSimTest, AMemberServesSoonAfterAPauseButStaysUnready) {
  Plan plan;
  plan.seed = 1;
  plan.voters = GetParam();
  plan.think = std::chrono::milliseconds(100);
  plan.faults_until = Seconds(20);
  Cluster cluster(plan, "", false);
  Member* follower = nullptr;
  const auto verdict = [&] { return cluster.fitness().VerdictOf(*follower); };
  cluster.world().At(Seconds(5), [&] {
    follower = cluster.Pick(cluster.Pick(0) == cluster.Leader() ? 1 : 0);
    follower->Pause(true);
  });
  cluster.world().At(Seconds(11), [&] {
    EXPECT_TRUE(verdict().refuses);
    follower->Pause(false);
  });
  Sample(cluster, Seconds(12), Seconds(14),
         [&] { EXPECT_TRUE(verdict().drains && !verdict().refuses); });
  cluster.world().At(Seconds(17), [&] { EXPECT_FALSE(verdict().drains); });
  EXPECT_EQ(cluster.Run().value_or(""), "");
}

// Reports take a moment to travel, so for that long too many members may drain.
TEST_P(FitnessSimTest, FalseVerdictsCostNeitherTheQuorumNorAServingMajority) {
  std::int64_t drained = 0;
  for (std::uint64_t seed = 1; seed <= 10; ++seed) {
    Cluster cluster(MakePlan(seed, {.members = GetParam(), .only = FaultKind::kFalseUnfit}), "",
                    false);
    Time last_good = Seconds(5);
    Sample(cluster, last_good, cluster.plan().faults_until, [&] {
      const auto draining = std::ranges::count_if(cluster.Present(), [&](const Member* member) {
        return cluster.fitness().VerdictOf(*member).drains;
      });
      drained += draining;
      if (Member* leader = cluster.Leader(); leader != nullptr && 2 * draining < GetParam()) {
        leader->driver().Read(server::node::Consistency::kLinearizable,
                              [&](const Status& confirmed) {
                                if (confirmed.ok()) last_good = cluster.world().now();
                              });
      }
      if (cluster.world().now() - last_good > Seconds(1))
        cluster.world().Fail("no majority serves");
    });
    EXPECT_EQ(cluster.Run().value_or(""), "") << "seed " << seed;
  }
  EXPECT_GT(drained, 50);
}

INSTANTIATE_TEST_SUITE_P(Members, FitnessSimTest, testing::Values(3, 5));

}  // namespace
}  // namespace quorate::sim::cluster
