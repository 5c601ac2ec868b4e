// The planner against the World, in cases that the operator handles automatically: a spec change
// with which members fail, volumes that fill up, and the loss of all data.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "tests/operator/cluster/plan/passes.h"
#include "tests/operator/cluster/plan/world.h"

namespace quorate::op::plan {
namespace {

using std::chrono::seconds;

// Runs operator passes while the environment acts in some order.
void PassBy(World& world, int passes) {
  for (int i = 0; i < passes; ++i) {
    const Plan plan = PlanFor(world);
    if (plan.step()) world.Do(*plan.step());
    world.StepEnvironment(static_cast<std::uint64_t>(i) * 7919);
    world.StepEnvironment(static_cast<std::uint64_t>(i) * 104729);
    world.Pass(seconds(5));
  }
}

TEST(SelfHealingTest, ASpecWithWhichNoServerStartsCostsNoMemberAndNoQuorum) {
  for (const std::int32_t replicas : {1, 2, 3, 5}) {
    World world(replicas);
    ASSERT_TRUE(Converge(world));
    const std::vector<std::string> members = world.names;
    world.cluster.spec.config.snapshot_count = 500;
    world.broken = world.WhatIsDesired().revision;
    bool failed = false;
    for (int i = 0; i < 400; ++i) {
      PassBy(world, 1);
      failed |= world.HealthyVoters() < replicas;
      ASSERT_GE(world.HealthyVoters(), replicas - 1) << world.Describe();
    }
    EXPECT_TRUE(failed) << "it was tried";
    EXPECT_EQ(world.HealthyVoters(), replicas) << world.Describe() << Describe(PlanFor(world));
    EXPECT_EQ(world.names, members);
    EXPECT_TRUE(PlanFor(world).NeedsUser());
    world.cluster.spec.config.snapshot_count = 600;
    EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
    EXPECT_EQ(world.names, members);
    EXPECT_EQ(Violations(world), "");
  }
}

TEST(SelfHealingTest, VolumesGrowInPlaceOrWithNewMembersAndTheQuorumServes) {
  constexpr std::int64_t kGi = std::int64_t{1} << 30;
  for (const bool expandable : {true, false}) {
    World world(3);
    world.expandable = expandable;
    world.cluster.spec.storage.auto_grow = api::AutoGrowSpec{{"20Gi"}};
    world.disk_use = kGi;
    ASSERT_TRUE(Converge(world));
    world.disk_use = 7 * kGi;
    for (int i = 0; i < 400; ++i) {
      PassBy(world, 1);
      ASSERT_TRUE(world.HasQuorum()) << world.Describe();
    }
    ASSERT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
    for (const Slot& slot : world.Observe().slots) EXPECT_EQ(slot.volume->present.text, "12Gi");
    EXPECT_EQ(Violations(world), "");
  }
}

// A member rejects writes when less than 64 MiB are free. On a 256 MiB volume that happens at 75%,
// below the default threshold of 80%. The WAL alone takes 122 MiB, and the few remaining megabytes
// fill faster than a volume grows.
TEST(SelfHealingTest, ASmallVolumeGrowsBeforeItsMemberRefusesWrites) {
  constexpr std::int64_t kMi = std::int64_t{1} << 20;
  World world(1);
  world.cluster.spec.storage.size = {"256Mi"};
  world.cluster.spec.storage.auto_grow = api::AutoGrowSpec{{"1Gi"}};
  world.disk_use = 60 * kMi;
  ASSERT_TRUE(Converge(world));
  PassBy(world, 10);
  EXPECT_EQ(world.Observe().slots[0].volume->present.text, "256Mi");
  world.disk_use = 125 * kMi;
  PassBy(world, 400);
  EXPECT_EQ(world.Observe().slots[0].volume->present.text, "384Mi") << Describe(PlanFor(world));
}

TEST(SelfHealingTest, AfterATotalLossTheClusterIsRestoredAutomaticallyOnce) {
  World world(3);
  world.cluster.spec.repair.total_loss = api::Automation::kAuto;
  ASSERT_TRUE(Converge(world));
  const auto lose_all = [&world] {
    for (const std::string& name : std::vector<std::string>(world.names)) world.LoseVolume(name);
  };
  lose_all();
  ASSERT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
  EXPECT_EQ(Violations(world), "");
  lose_all();
  EXPECT_FALSE(Converge(world, 200)) << "the user must decide";
  EXPECT_TRUE(PlanFor(world).NeedsUser()) << Describe(PlanFor(world));
  EXPECT_EQ(Violations(world), "");
}

}  // namespace
}  // namespace quorate::op::plan
