// The planner in specific situations of the World: what a user sees while the cluster is in them,
// and how they end. explore_test.cc runs random walks through all scenarios.
#include "tests/operator/cluster/plan/situations.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <variant>
#include <vector>

#include "operator/api/names.h"
#include "operator/cluster/plan/space.h"
#include "tests/operator/cluster/plan/passes.h"
#include "tests/operator/cluster/plan/world.h"

namespace quorate::op::plan {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

// A restore is never repeated, even if its order is written again.
TEST(ExploreTest, ARestoreIsCarriedOutOnceAndOnlyIfItWasApproved) {
  World world(3);
  ASSERT_TRUE(Converge(world));
  const std::vector<std::string> before = world.names;
  world.RestoreInPlace();
  const std::string key("quorate.dev/restore");
  const std::string order = world.cluster.meta.annotations.at(key);
  world.Withdraw();
  ASSERT_TRUE(Converge(world));
  EXPECT_EQ(world.names, before) << "nothing was approved any more";
  world.cluster.meta.annotations[key] = order;
  ASSERT_TRUE(Converge(world)) << Describe(PlanFor(world));
  const std::vector<std::string> after = world.names;
  EXPECT_NE(after, before);
  world.cluster.meta.annotations[key] = order;
  ASSERT_TRUE(Converge(world)) << Describe(PlanFor(world));
  EXPECT_EQ(world.names, after);
  EXPECT_EQ(Violations(world), "");
}

// Returns the next step of this type, without taking it.
template <typename Wanted>
Step OperateUntil(World& world) {
  for (int i = 0; i < 50; ++i) {
    const Plan plan = PlanFor(world);
    if (plan.step() && std::holds_alternative<Wanted>(*plan.step())) return *plan.step();
    Operate(world, 1);
  }
  ADD_FAILURE() << Wanted::kName << " was never planned:\n" << world.Describe();
  return Wanted();
}

// A second operator creates the first member of a restore again, just after that restore was
// undone.
TEST(ExploreTest, ALateFirstMemberOfAnUndoneRestoreFormsNoCluster) {
  World world(1);
  ASSERT_TRUE(Converge(world));
  const std::vector<std::string> before = world.names;
  world.RestoreInPlace();
  const Step late = OperateUntil<CreateSlot>(world);
  OperateUntil<RecordRestore>(world);
  ASSERT_TRUE(world.UndoRestore());
  OperateUntil<AdoptVolume>(world);
  ASSERT_TRUE(world.Do(late, /*fresh=*/false));
  EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
  EXPECT_EQ(world.names, before);
  EXPECT_EQ(Violations(world), "");
}

// Nothing is stopped for a backup that does not exist.
TEST(ExploreTest, ARestoreWithoutItsBackupWaitsAndTheClusterServes) {
  World world(3);
  ASSERT_TRUE(Converge(world));
  world.backup_problem = "EtcdBackup monday does not exist";
  world.RestoreInPlace();
  for (int i = 0; i < 20; ++i) {
    Operate(world, 1);
    ASSERT_EQ(world.HealthyVoters(), 3);
  }
  EXPECT_NE(PlanFor(world).waiting_for.find("monday does not exist"), std::string::npos);
  world.backup_problem.clear();
  EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
}

// The pod of a member whose EtcdMember was deleted gets the same checks as any other.
TEST(ExploreTest, ARestoreDoesNotStopAnUnrecordedMemberIfItsNextPodIsRefused) {
  World world(1);
  ASSERT_TRUE(Converge(world));
  world.refuses = true;
  ASSERT_TRUE(world.LoseSlotRecord(world.names[0]));
  world.RestoreInPlace();
  Operate(world, 20);
  EXPECT_EQ(world.HealthyVoters(), 1);
  world.refuses = false;
  EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
  EXPECT_EQ(Violations(world), "");
}

// A user has recreated the PVC of a lost member, so its server starts with an empty volume.
TEST(ExploreTest, AnEmptyReplacementVolumeDoesNotPreventQuorumRecovery) {
  World world(3);
  ASSERT_TRUE(Converge(world));
  const std::string emptied = world.names[2];
  world.LoseVolume(world.names[1]);
  world.LoseVolume(emptied);
  ASSERT_TRUE(world.Do(CreateVolume{emptied}, /*fresh=*/false));
  ASSERT_TRUE(world.Do(CreatePod{emptied, Start::kExisting, "", ClusterId{}, "voter"}, false));
  world.Settle();
  world.ApproveRecovery();
  EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
  EXPECT_EQ(Violations(world), "");
}

// Draining a single member's node must not interrupt its clients, and draining a node of a
// two-member cluster must finish.
TEST(ExploreTest, ADrainFinishesWithoutLosingQuorum) {
  for (const std::int32_t replicas : {1, 2, 3, 5}) {
    World world(replicas);
    ASSERT_TRUE(Converge(world));
    const std::string node = world.NodeOf(world.names[0]);
    world.Drain(node);
    for (int i = 0; i < 100; ++i) {
      const Plan plan = PlanFor(world);
      if (plan.step()) world.Do(*plan.step());
      world.StepEnvironment(static_cast<std::uint64_t>(i) * 7919);
      world.StepEnvironment(static_cast<std::uint64_t>(i) * 104729);
      world.Pass(seconds(5));
      ASSERT_TRUE(world.HasQuorum()) << replicas << ", pass " << i << "\n" << world.Describe();
    }
    for (const std::string& name : world.names) EXPECT_NE(world.NodeOf(name), node);
    EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
    EXPECT_EQ(Violations(world), "");
  }
}

TEST(ExploreTest, AMemberMovesSoonAfterANodeIsFreeAndOnlyIfItMay) {
  for (const api::Automation rebalance : {api::Automation::kAuto, api::Automation::kOff}) {
    World world(3);
    ASSERT_TRUE(Converge(world));
    world.cluster.spec.scheduling.rebalance = rebalance;
    ColocateTwoMembers(world);
    const std::vector<std::string> members = world.names;
    for (int i = 0; i < 5; ++i) {
      Operate(world, 1);
      world.Pass(seconds(5));
    }
    EXPECT_EQ(world.names, members) << world.Describe();
    world.Pass(seconds(5));
    Operate(world, 1);
    EXPECT_EQ(world.names.size(), rebalance == api::Automation::kAuto ? 4u : 3u);
  }
}

TEST(ExploreTest, VolumesReachTheSpecWhileTheQuorumServes) {
  for (const std::int32_t replicas : {1, 2, 3}) {
    for (const bool expandable : {true, false}) {
      World world(replicas);
      world.expandable = expandable;
      world.cluster.spec.config.quota_backend =
          world.cluster.spec.storage.size;  // so nothing rolls
      ASSERT_TRUE(Converge(world));
      const std::vector<std::string> before = world.names;
      world.cluster.spec.storage.size = {"16Gi"};
      for (int i = 0; i < 300; ++i) {
        const Plan plan = PlanFor(world);
        if (plan.step()) world.Do(*plan.step());
        world.StepEnvironment(static_cast<std::uint64_t>(i) * 7919);
        world.StepEnvironment(static_cast<std::uint64_t>(i) * 104729);
        world.Pass(seconds(5));
        ASSERT_TRUE(world.HasQuorum()) << replicas << "\n" << world.Describe();
      }
      ASSERT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
      EXPECT_EQ(world.names == before, expandable);
      for (const Slot& slot : world.Observe().slots) EXPECT_EQ(slot.volume->present.text, "16Gi");
      EXPECT_EQ(Violations(world), "");
    }
  }
}

TEST(ExploreTest, ADatabaseFullOfLiveKeysWaitsUntilKeysAreDeleted) {
  World world(3);
  ASSERT_TRUE(Converge(world));
  world.FillStore(World::kQuota);
  for (int i = 0; i < 60; ++i) {
    Operate(world, 1);
    world.Pass(seconds(5));
  }
  const Plan plan = PlanFor(world);
  EXPECT_TRUE(plan.NeedsUser());
  EXPECT_NE(plan.waiting_for.find("keys to be deleted"), std::string::npos) << plan.waiting_for;
  world.FillStore(World::kQuota / 2);  // they are history now
  EXPECT_TRUE(Converge(world)) << Describe(PlanFor(world));
  EXPECT_EQ(Violations(world), "");
}

// A deletion that the first compaction did not cover was compacted six minutes later, and the
// status asked for keys to be deleted in the meantime.
TEST(ExploreTest, ADeletionInAFullDatabaseIsCompactedWithinTwoMinutes) {
  for (const seconds deleted_after : {seconds(10), seconds(40), seconds(70), seconds(400)}) {
    World world(3);
    ASSERT_TRUE(Converge(world));
    world.FillStore(World::kQuota);
    for (const Time end = world.now + deleted_after; world.now < end; world.Pass(seconds(5))) {
      Operate(world, 1);
    }
    const std::int64_t before = world.cluster.status.full_store.revision;
    world.FillStore(World::kQuota);  // a deletion, after which the database is still full
    const Time deleted = world.now;
    while (true) {
      const Plan plan = PlanFor(world);
      ASSERT_FALSE(plan.NeedsUser()) << Describe(plan);
      const auto* compaction = plan.step() ? std::get_if<CompactHistory>(plan.step()) : nullptr;
      if (compaction != nullptr && compaction->revision > before) break;
      if (plan.step()) world.Do(*plan.step());
      world.Pass(seconds(5));
      ASSERT_LE(world.now - deleted, minutes(2)) << Describe(plan);
    }
    EXPECT_GE(world.now - deleted, minutes(1)) << "watchers get time to read the deletion";
  }
}

TEST(ExploreTest, TheAdviceForAFullDatabaseNamesTheFieldsThatSetItsQuota) {
  api::ClusterSpec spec;
  spec.storage.size = {"1Gi"};
  EXPECT_EQ(QuotaFieldsOf(spec), "storage.size or config.quotaBackend");
  spec.storage.size = {"16Gi"};
  EXPECT_EQ(QuotaFieldsOf(spec), "config.quotaBackend");
  spec.config.quota_backend = {"32Mi"};
  EXPECT_EQ(QuotaFieldsOf(spec), "config.quotaBackend");
  spec.config.quota_backend = {"16Gi"};
  EXPECT_EQ(QuotaFieldsOf(spec), "both config.quotaBackend and storage.size");
  spec.config.quota_backend = {};
  spec.storage.auto_grow.emplace().limit = {"64Gi"};
  EXPECT_EQ(QuotaFieldsOf(spec), "storage.autoGrow.limit");
}

TEST(ExploreTest, EventsDescribeStepsWithoutTheirInternalNames) {
  EXPECT_EQ(DescribeAction(CreateSlot{"a", api::JoinMode::kSeed, api::SlotReason::kBootstrap, ""}),
            "creating EtcdMember a as the first member");
  EXPECT_EQ(DescribeAction(CreateSlot{"b", api::JoinMode::kLearner, api::SlotReason::kMove, "a"}),
            "creating EtcdMember b to replace a");
  EXPECT_EQ(DescribeAction(LatchClusterId{ClusterId{0xcafe}}), "recording etcd cluster ID cafe");
}

TEST(ExploreTest, AnEditThatKubernetesRejectsStopsNoMemberAndItsFixIsApplied) {
  for (const std::int32_t replicas : {1, 3}) {
    World world(replicas);
    ASSERT_TRUE(Converge(world));
    world.refuses = true;
    world.cluster.spec.config.snapshot_count = 500;
    for (int i = 0; i < 40; ++i) {
      const Plan plan = PlanFor(world);
      if (plan.step()) world.Do(*plan.step());
      world.Settle();
      world.Pass(seconds(5));
      ASSERT_EQ(world.HealthyVoters(), replicas);
    }
    const Plan plan = PlanFor(world);
    EXPECT_TRUE(plan.IsRefused());
    EXPECT_NE(plan.waiting_for.find("it is forbidden"), std::string::npos) << plan.waiting_for;
    world.refuses = false;
    EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
    EXPECT_EQ(Violations(world), "");
  }
}

// A recovery can be undone, because all volumes are retained.
TEST(ExploreTest, ARecoveryIsUndoneAndTheOldMembersServeAgain) {
  World world(3);
  ASSERT_TRUE(Converge(world));
  const std::vector<std::string> before = world.names;
  Recover(world);
  const std::vector<std::string> between = world.names;
  const auto is_among = [](const std::vector<std::string>& names) {
    return
        [&names](const std::string& name) { return std::ranges::find(names, name) != names.end(); };
  };
  ASSERT_EQ(std::ranges::count_if(before, is_among(between)), 1);
  world.BringMachinesBack();
  ASSERT_TRUE(world.UndoRecovery());
  ASSERT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
  EXPECT_EQ(std::ranges::count_if(before, is_among(world.names)), 2);
  EXPECT_EQ(std::ranges::count_if(between, is_among(world.names)), 0);
  int kept = 0;
  for (const VolumeFacts& volume : world.Observe().stray_volumes) kept += volume.retained ? 1 : 0;
  EXPECT_EQ(kept, 3) << "those of the members in between";
  EXPECT_EQ(Violations(world), "");
}

TEST(ExploreTest, LosingTwoOfThreeVolumesDeletesNothingAndSaysSo) {
  World world(3);
  ASSERT_TRUE(Converge(world));
  world.LoseVolume(world.names[0]);
  world.LoseVolume(world.names[1]);
  for (int i = 0; i < 50; ++i) {
    const Plan plan = PlanFor(world);
    EXPECT_FALSE(plan.step() && (std::holds_alternative<MemberRemove>(*plan.step()) ||
                                 std::holds_alternative<DeleteVolume>(*plan.step()) ||
                                 std::holds_alternative<MarkLeaving>(*plan.step())));
    if (plan.step()) world.Do(*plan.step());
    world.Settle();
    world.Pass(minutes(1));
  }
  const Plan plan = PlanFor(world);
  EXPECT_EQ(plan.rule, "quorum lost");
  EXPECT_NE(plan.reason.find("1 of 3 voters are running"), std::string::npos) << plan.reason;
  EXPECT_NE(plan.waiting_for.find("quorate.dev/approve=plan-"), std::string::npos)
      << plan.waiting_for;
}

TEST(ExploreTest, ADeletedClusterStopsItsPodsAndKeepsItsVolumes) {
  World world(3);
  ASSERT_TRUE(Converge(world));
  world.cluster.meta.deleted = world.now;
  bool removed = false;
  for (int i = 0; i < 60 && !removed; ++i) {
    const Plan plan = PlanFor(world);
    if (plan.step()) world.Do(*plan.step());
    removed = plan.step() && std::holds_alternative<RemoveFinalizer>(*plan.step());
    world.Settle();
  }
  EXPECT_TRUE(removed);
  EXPECT_EQ(world.Observe().stray_volumes.size(), 3u);
  EXPECT_EQ(Violations(world), "");
}

}  // namespace
}  // namespace quorate::op::plan
