// Lease renewals, fast elections and closing in situations that random faults rarely produce, or in
// which the cluster owes more than the invariants of every run.
#include <gtest/gtest.h>

#include <functional>
#include <set>
#include <string>

#include "foundation/base/log.h"
#include "tests/sim/cluster/cluster.h"

namespace quorate::sim::cluster {
namespace {

class ScenarioSimTest : public testing::Test {
 protected:
  using Milliseconds = std::chrono::milliseconds;
  using Seconds = std::chrono::seconds;
  using Scenario = std::function<void(Cluster&, Member& leader, Member& follower)>;
  static constexpr Seconds kBegin{6};

  ScenarioSimTest() { log::SetLevel(log::Level::kError); }

  static Plan MakeQuietPlan(int voters, Seconds lasts) {
    Plan plan;
    plan.voters = voters;
    plan.clients = 1;
    plan.watchers = 1;
    plan.leases = 6;
    plan.think = Milliseconds(200);
    plan.faults_until = kBegin + lasts;
    return plan;
  }

  // Starts the scenario at kBegin, in one run for each seed. Returns the sum of their counts.
  static Counts RunSeeds(Plan plan, std::uint64_t seeds, const Scenario& scenario) {
    Counts counts;
    for (plan.seed = 1; plan.seed <= seeds; ++plan.seed) {
      plan.framed = plan.seed % 2 == 0;
      Cluster cluster(plan, "", false);
      cluster.world().At(kBegin, [&] {
        Member* leader = cluster.Leader();
        if (leader == nullptr) return cluster.world().Fail("no leader before the scenario");
        Member* follower = cluster.Pick(plan.seed);
        scenario(cluster, *leader, follower == leader ? *cluster.Pick(plan.seed + 1) : *follower);
      });
      EXPECT_EQ(cluster.Run().value_or(""), "") << plan.voters << " voters, seed " << plan.seed;
      counts.Add(cluster.counts());
    }
    return counts;
  }

  static void ExpectAfter(Cluster& cluster, Time delay, const std::string& claim,
                          const std::function<bool()>& holds) {
    cluster.world().After(delay, [&cluster, claim, holds] {
      if (!holds()) cluster.world().Fail("expected that " + claim);
    });
  }

  static void CutBothWays(Cluster& cluster, const Member& a, const Member& b, int by, bool quiet) {
    cluster.network().Cut(a.id(), b.id(), by, quiet);
    cluster.network().Cut(b.id(), a.id(), by, quiet);
  }

  // The clocks of the minority stand still, so it never notices that it has lost the leadership.
  static void IsolateWithFrozenClocks(Cluster& cluster, const std::set<Member*>& minority) {
    for (Member* member : cluster.Present()) {
      if (!minority.contains(member)) continue;
      member->SetDrift(-999'000);
      for (Member* other : cluster.Present()) {
        if (!minority.contains(other)) CutBothWays(cluster, *member, *other, 1, /*quiet=*/true);
      }
    }
  }
};

TEST_F(ScenarioSimTest, ADeposedLeaderRenewsNoLease) {
  const Counts counts =
      RunSeeds(MakeQuietPlan(3, Seconds(12)), 4, [](Cluster& cluster, Member& leader, Member&) {
        IsolateWithFrozenClocks(cluster, {&leader});
      });
  EXPECT_GE(counts.expired_after_renewal, 20U);
}

TEST_F(ScenarioSimTest, ADeposedLeaderOfFiveRenewsNoLeaseForItsLastFollower) {
  const Counts counts = RunSeeds(MakeQuietPlan(5, Seconds(12)), 4,
                                 [](Cluster& cluster, Member& leader, Member& follower) {
                                   IsolateWithFrozenClocks(cluster, {&leader, &follower});
                                 });
  EXPECT_GE(counts.expired_after_renewal, 20U);
}

TEST_F(ScenarioSimTest, ARenewalOutlastsTheCheckpointBeforeIt) {
  Plan plan = MakeQuietPlan(3, Seconds(15));
  plan.lease_checkpoint_interval = Seconds(1);
  const Counts counts = RunSeeds(plan, 4, [](Cluster& cluster, Member&, Member&) {
    for (std::uint64_t i = 0; i < 5; ++i) {
      cluster.world().After(Seconds(3 * i), [&cluster, i] {
        cluster.Inject({.at = cluster.world().now(), .kind = FaultKind::kMoveLeader, .a = i});
      });
    }
  });
  EXPECT_GE(counts.expired_after_renewal, 20U);
}

TEST_F(ScenarioSimTest, ALeaderThatKnowsNoBatchesGetsSingleRenewals) {
  const Counts counts =
      RunSeeds(MakeQuietPlan(3, Seconds(10)), 2, [](Cluster& cluster, Member&, Member&) {
        for (Member* member : cluster.Present()) {
          member->SpeakOurWords(false);
          member->Crash(End::kProcess, Milliseconds(100));
        }
      });
  EXPECT_GE(counts.single_renewals, 20U);
}

// An ordinary election begins after two seconds here.
TEST_F(ScenarioSimTest, OnlyALeaderWhoseProcessEndedIsReplacedBeforeTheElectionTimeout) {
  for (const int voters : {3, 5}) {
    for (const End end : {End::kProcess, End::kPowerLoss}) {
      Plan plan = MakeQuietPlan(voters, Seconds(2));
      plan.election = Seconds(2);
      const bool is_fast = end == End::kProcess;
      const Counts counts = RunSeeds(plan, 3, [&](Cluster& cluster, Member& leader, Member&) {
        leader.Crash(end, std::nullopt);
        ExpectAfter(cluster, Seconds(1), is_fast ? "another member leads" : "no member leads",
                    [&cluster, is_fast] { return (cluster.Leader() != nullptr) == is_fast; });
      });
      EXPECT_EQ(counts.leaders_gone, is_fast ? 3U * static_cast<unsigned>(voters - 1) : 0U);
    }
  }
}

// The follower is cut off for less than an election timeout, but long enough for a fast election.
TEST_F(ScenarioSimTest, AFalseReportDoesNotDeposeTheLeader) {
  for (const bool pre_vote : {true, false}) {
    Plan plan = MakeQuietPlan(3, Seconds(4));
    plan.election = Seconds(2);
    plan.pre_vote = pre_vote;
    const Counts counts = RunSeeds(plan, 4, [](Cluster& cluster, Member& leader, Member& follower) {
      CutBothWays(cluster, leader, follower, 1, /*quiet=*/false);
      cluster.network().Reset(leader.id(), follower.id());
      cluster.world().After(Seconds(1), [&] { CutBothWays(cluster, leader, follower, -1, false); });
      ExpectAfter(cluster, Seconds(3), "the follower still has its leader and term",
                  [&leader, &follower, term = leader.driver().term()] {
                    return follower.driver().leader() == leader.id() &&
                           follower.driver().term() == term;
                  });
    });
    EXPECT_EQ(counts.false_alarms, 4U);
  }
}

// One member misses the closing, and learns of it from a snapshot.
TEST_F(ScenarioSimTest, AClosedClusterStaysClosedThroughSnapshotsAndRestarts) {
  Plan plan = MakeQuietPlan(3, Seconds(14));
  plan.snapshot_count = 10;
  plan.catch_up_entries = 2;
  const Counts counts = RunSeeds(plan, 3, [](Cluster& cluster, Member& leader, Member& follower) {
    follower.Crash(End::kPowerLoss, Seconds(6));
    std::uint64_t choice = 0;
    while (cluster.Pick(choice) != &leader) ++choice;
    cluster.Inject({.at = kBegin, .lasts = Seconds(14), .kind = FaultKind::kClose, .a = choice});
    cluster.world().After(Seconds(9), [&cluster] {
      for (Member* member : cluster.Present()) member->Crash(End::kPowerLoss, Milliseconds(100));
    });
  });
  EXPECT_EQ(counts.closings, 3U);
  EXPECT_GE(counts.installs, 2U);
  EXPECT_GE(counts.closed_writes, 100U);
}

// The longest TTL is six seconds.
TEST_F(ScenarioSimTest, AnOverdueLeaseCanBeRenewedWhileTheClusterIsClosed) {
  int leases = 0;
  int renewed = 0;
  RunSeeds(MakeQuietPlan(3, Seconds(10)), 2,
           [&](Cluster& cluster, Member& leader, Member& follower) {
             cluster.Inject({.at = kBegin, .lasts = Seconds(10), .kind = FaultKind::kClose});
             cluster.world().After(Milliseconds(50), [&] {
               const server::lease::Lessor& lessor = leader.machine().lessor();
               for (const LeaseId lease : lessor.List()) {
                 if (lessor.Find(lease, false)->remaining_ttl < 1) continue;
                 ++leases;
                 follower.Later(Seconds(9), [&follower, &renewed, lease] {
                   follower.renewals().Renew(lease, [&renewed](const Result<std::int64_t>& ttl) {
                     renewed += ttl.ok() && *ttl > 0 ? 1 : 0;
                   });
                 });
               }
             });
           });
  EXPECT_GE(leases, 6);
  EXPECT_EQ(renewed, leases);
}

}  // namespace
}  // namespace quorate::sim::cluster
