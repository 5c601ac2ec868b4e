// The whole operator against a simulated Kubernetes that runs simulated etcd: what a user would
// notice. What happens when something goes wrong in between is in scenarios_test.cc and
// seeds_test.cc.
#include <gtest/gtest.h>

#include <map>

#include "tests/operator/app/scene.h"

namespace quorate::op::app {
namespace {

using kube::Json;
namespace resources = kube::resources;
using World = Scene;

// The story most tests begin with.
void Form(World& world, int replicas) {
  world.Apply(replicas);
  ASSERT_TRUE(world.Until([&] { return world.Settled(static_cast<std::size_t>(replicas)); }))
      << world.Diagnostics();
}

TEST(OperatorStoryTest, GrowsFromOneToThreeToFiveAndBackToThree) {
  World world;
  Form(world, 1);
  const std::string id = kube::Text(world.Cluster(), "/status/clusterID");
  EXPECT_NE(id, "");
  for (const int replicas : {3, 5, 3}) {
    world.Apply(replicas);
    ASSERT_TRUE(world.Until([&] { return world.Settled(static_cast<std::size_t>(replicas)); }))
        << world.Diagnostics();
  }
  EXPECT_EQ(kube::Text(world.Cluster(), "/status/clusterID"), id);
  EXPECT_EQ(world.etcd.clusters_formed(), 1U);
  EXPECT_EQ(world.Violations(), "");
}

TEST(OperatorStoryTest, ARefusedPromotionIsShownAndRetriedPromptly) {
  World world;
  Form(world, 1);
  const Failure refusal{
      .name = "etcdserver: can only promote a learner member which is in sync with leader",
      .code = Code::kFailedPrecondition};
  world.faults().fails = [&](const ExternalCall& call) {
    return call.site == "MemberPromote" ? &refusal : nullptr;
  };
  world.Apply(3);
  world.Pass(300);
  EXPECT_TRUE(kube::Text(world.Cluster(), "/status/plan/waitingFor").ends_with(refusal.name))
      << world.Diagnostics();
  const auto ids = world.Ids();
  EXPECT_EQ(ids.size(), 2U);
  world.faults().fails = {};
  world.Pass(3);
  EXPECT_EQ(kube::Number(world.Cluster(), "/status/voters"), 2);
  ASSERT_TRUE(world.Until([&] { return world.Settled(3); })) << world.Diagnostics();
  for (const auto& [name, id] : ids) EXPECT_EQ(world.Ids()[name], id);
}

TEST(OperatorStoryTest, ASettledClusterCostsNoWrites) {
  World world;
  Form(world, 3);
  world.Pass(60);
  const auto writes = world.api.writes().size();
  const auto reads = world.api.reads();
  world.Pass(600);
  const auto all = world.api.writes();
  EXPECT_EQ(all.size(), writes) << all.back().method << " " << all.back().target;
  EXPECT_LE(world.api.reads() - reads, 20U) << "watches, not lists";
}

TEST(OperatorStoryTest, AMissingPodComesBackAsTheSameMemberOnItsVolume) {
  World world;
  Form(world, 3);
  const auto before = world.Ids();
  const auto claims = world.Names(resources::kPersistentVolumeClaims);
  const std::string pod = world.Names(resources::kPods).front();
  world.api.Delete(resources::kPods, {"default", pod});
  world.Pass(3);
  ASSERT_TRUE(world.Until([&] { return world.Settled(3); })) << world.Diagnostics();
  EXPECT_EQ(world.Ids(), before);
  EXPECT_EQ(world.Names(resources::kPersistentVolumeClaims), claims);
  EXPECT_EQ(world.Violations(), "");
}

TEST(OperatorStoryTest, AllPodsDeletedAtOnceComeBackWithAllData) {
  World world;
  Form(world, 3);
  const auto before = world.Ids();
  for (const std::string& pod : world.Names(resources::kPods)) {
    world.api.Delete(resources::kPods, {"default", pod});
  }
  world.Pass(3);
  ASSERT_TRUE(world.Until([&] { return world.Settled(3); })) << world.Diagnostics();
  EXPECT_EQ(world.Ids(), before);
  EXPECT_EQ(world.Violations(), "");
}

TEST(OperatorStoryTest, AMemberWithoutItsVolumeIsReplacedByAFreshOne) {
  World world;
  Form(world, 3);
  const auto before = world.Ids();
  const std::string claim = world.Names(resources::kPersistentVolumeClaims).front();
  world.nodes.LoseVolume({"default", claim});
  world.Pass(5);
  ASSERT_TRUE(world.Until([&] { return world.Settled(3); }, 3600)) << world.Diagnostics();
  const auto after = world.Ids();
  std::size_t kept = 0;
  for (const auto& [name, id] : before) kept += after.contains(name) ? 1U : 0U;
  EXPECT_EQ(kept, 2U) << "one member is new, with a new name and id";
  EXPECT_EQ(world.etcd.clusters_formed(), 1U);
  EXPECT_EQ(world.Violations(), "");
}

TEST(OperatorStoryTest, TwoLostVolumesOfThreeAreAskedAboutNotActedOn) {
  World world;
  Form(world, 3);
  const auto before = world.Ids();
  const auto claims = world.Names(resources::kPersistentVolumeClaims);
  world.nodes.LoseVolume({"default", claims[0]});
  world.nodes.LoseVolume({"default", claims[1]});
  world.Pass(1800);
  EXPECT_EQ(world.Condition("QuorumLost"), "True") << world.Diagnostics();
  EXPECT_EQ(world.Condition("Available"), "False");
  EXPECT_EQ(world.Ids(), before) << "nobody was removed";
  EXPECT_EQ(world.Names(resources::kPersistentVolumeClaims), claims) << "nothing was deleted";
  EXPECT_NE(kube::Text(world.Cluster(), "/status/plan/waitingFor"), "");
  EXPECT_EQ(world.Violations(), "");
}

TEST(OperatorStoryTest, AnApiServerThatIsAwayIsWaitedFor) {
  World world;
  Form(world, 3);
  world.api.SetReachable(false);
  world.Pass(300);
  world.api.Resume();
  world.Apply(5);
  ASSERT_TRUE(world.Until([&] { return world.Settled(5); })) << world.Diagnostics();
  EXPECT_EQ(world.Violations(), "");
}

TEST(OperatorStoryTest, LostAnswersOfEtcdNeverMakeTwoMembersOfOne) {
  for (const bool after : {false, true}) {
    World world;
    Form(world, 1);
    world.etcd.LoseAnswers(3, after);
    world.Apply(3);
    ASSERT_TRUE(world.Until([&] { return world.Settled(3); })) << world.Diagnostics();
    EXPECT_EQ(world.Violations(), "");
  }
}

TEST(OperatorStoryTest, ConflictsAndErrorsOfTheApiOnlyDelay) {
  World world;
  for (const int status : {409, 500, 0}) {
    world.api.Inject({.method = "POST", .status = status, .times = 4, .reason = "Conflict"});
    world.api.Inject({.method = "PATCH", .status = status, .times = 4, .reason = "Conflict"});
  }
  Form(world, 3);
  EXPECT_EQ(world.Violations(), "");
}

// Every controller looks at a changed cluster. What it does not use must be known from the caches.
TEST(OperatorStoryTest, AChangeOfAQuietClusterCostsNoRead) {
  World world;
  Form(world, 3);
  world.Pass(30);
  const std::size_t reads = world.api.reads();
  world.api.Mutate(resources::kEtcdClusters, World::kRef, [](Json& cluster) {
    cluster["metadata"]["labels"] = {{"team", "shop"}};
  });
  world.Pass(5);
  EXPECT_EQ(world.api.reads(), reads);
}

TEST(OperatorStoryTest, ADeletedClusterKeepsItsVolumesByDefault) {
  World world;
  Form(world, 3);
  const auto claims = world.Names(resources::kPersistentVolumeClaims);
  world.api.Delete(resources::kEtcdClusters, World::kRef);
  ASSERT_TRUE(world.Until([&] {
    return world.Cluster().is_null() && world.Names(resources::kPods).empty();
  })) << world.Diagnostics();
  world.Pass(5);
  EXPECT_EQ(world.Names(resources::kPersistentVolumeClaims), claims);
  EXPECT_TRUE(world.Names(resources::kEtcdMembers).empty());
  EXPECT_TRUE(world.Names(resources::kServices).empty());
}

TEST(OperatorStoryTest, AnInvalidSpecIsRefusedInWordsAndHealsWhenCorrected) {
  World world;
  world.Apply(11);
  world.Pass(10);
  EXPECT_EQ(world.Condition("Ready"), "False") << world.Diagnostics();
  EXPECT_NE(world.Diagnostics().find("replicas"), std::string::npos);
  EXPECT_TRUE(world.Names(resources::kPods).empty());
  world.Apply(1);
  EXPECT_TRUE(world.Until([&] { return world.Settled(1); })) << world.Diagnostics();
}

// Until a cluster had the label, the schedule had nothing to wait for, and looked every ten
// minutes.
TEST(OperatorStoryTest, AClusterThatGetsTheLabelOfAScheduleIsBackedUpAtTheNextTime) {
  World world;
  Form(world, 1);
  Json schedule = kube::MakeObject(resources::kEtcdBackupSchedules, {"default", "fleet"});
  schedule["spec"] = {{"clusterSelector", {{"matchLabels", {{"backup", "yes"}}}}},
                      {"storeRef", {{"name", "s"}}},
                      {"schedule", "* * * * *"}};
  world.api.Put(resources::kEtcdBackupSchedules, schedule);
  world.Pass(65);
  EXPECT_TRUE(world.Names(resources::kEtcdBackups).empty());
  EXPECT_EQ(world.Condition("BackupHealthy"), "");
  world.api.Mutate(resources::kEtcdClusters, World::kRef, [](Json& cluster) {
    cluster["metadata"]["labels"] = {{"backup", "yes"}};
  });
  world.Pass(65);
  EXPECT_EQ(world.Names(resources::kEtcdBackups).size(), 1U);
  EXPECT_EQ(world.Condition("BackupHealthy"), "Unknown");
}

// Every step is written down as an event that a person can read.
TEST(OperatorStoryTest, EveryStepIsAnEvent) {
  World world;
  Form(world, 1);
  world.Apply(3);
  ASSERT_TRUE(world.Until([&] { return world.Settled(3); })) << world.Diagnostics();
  std::map<std::string, int> reasons;
  for (const Json& event : world.api.All(resources::kEvents, "default")) {
    ++reasons[kube::Text(event, "/reason")];
  }
  for (const char* reason : {"CreateSlot", "CreatePod", "MemberAdd", "MemberPromote", "Ready"}) {
    EXPECT_GT(reasons[reason], 0) << reason;
  }
}

// Two operators at once, because a lease is no fence: whatever order they come in, no harm is done.
TEST(OperatorStoryTest, TwoOperatorsAtOnceDoNoHarm) {
  World world;
  world.StartSecondOperator();
  for (const std::size_t replicas : {1U, 3U, 1U}) {
    world.Apply(static_cast<int>(replicas));
    ASSERT_TRUE(world.Until([&] { return world.Settled(replicas); })) << world.Diagnostics();
  }
  EXPECT_EQ(world.Violations(), "");
  EXPECT_EQ(world.etcd.clusters_formed(), 1U);
}

// With a lease, a second operator takes over from a dead one, and only then.
TEST(OperatorStoryTest, AStandbyTakesOverFromADeadLeader) {
  World world;
  world.leader_elect = true;
  world.StartOperator();
  Form(world, 1);
  world.StartSecondOperator();
  world.Pass(30);
  world.StopOperator();
  world.Apply(3);
  EXPECT_TRUE(world.Until([&] { return world.Settled(3); })) << world.Diagnostics();
}

}  // namespace
}  // namespace quorate::op::app
