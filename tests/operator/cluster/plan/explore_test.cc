// The planner against the World: the same MakePlan that ships, at every point where an operator can
// die, be doubled, or see the world late, and under random faults. Each walk is its seed; a failure
// prints it. QUORATE_SEED=N QUORATE_WALKS=1 QUORATE_TRACE=1 tells such a walk step by step.
//
// Source: reliability.md 6.2 to 6.4.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <random>
#include <string>
#include <vector>

#include "operator/cluster/plan/rules/recovery.h"
#include "tests/operator/cluster/plan/passes.h"
#include "tests/operator/cluster/plan/scene.h"
#include "tests/operator/cluster/plan/situations.h"
#include "tests/operator/cluster/plan/world.h"
#include "tests/support/seed.h"

namespace quorate::op::plan {
namespace {

using std::chrono::minutes;
using std::chrono::seconds;

struct Story {
  const char* name;
  std::function<void(World&)> begin;  // on a converged cluster
  std::int32_t replicas = 3;
};

void DrainOne(World& world) {
  world.Drain(world.NodeOf(world.names[0]));
}

// The cluster was returned to a backup, and serves.
void Return(World& world) {
  world.RestoreInPlace();
  EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
}

// The machines of a lost majority come back, and a person wants the members that were on them.
void TakeRecoveryBack(World& world) {
  Recover(world);
  EXPECT_TRUE(world.BringMachinesBack());
  EXPECT_TRUE(world.UndoRecovery());
}

const std::vector<Story>& Stories() {
  static const std::vector<Story> stories = {
      {"from nothing", nullptr},
      {"scale to five", [](World& w) { w.cluster.spec.replicas = 5; }},
      {"scale to one", [](World& w) { w.cluster.spec.replicas = 1; }},
      {"pod deleted", [](World& w) { w.DeletePod(w.names[0]); }},
      {"volume lost", [](World& w) { w.LoseVolume(w.names[1]); }},
      {"data corrupt", [](World& w) { w.CorruptData(w.names[2]); }},
      {"all pods deleted",
       [](World& w) {
         for (const std::string& name : w.names) w.DeletePod(name);
       }},
      {"removed by hand", [](World& w) { w.RemoveByHand(w.names[1]); }},
      {"record lost", [](World& w) { w.LoseSlotRecord(w.names[1]); }},
      {"status wiped", [](World& w) { w.WipeStatus(); }},
      {"new configuration", [](World& w) { w.cluster.spec.config.snapshot_count = 500; }},
      {"claim deleted", [](World& w) { w.DeleteClaim(w.names[1]); }},
      {"claim deleted, then a new configuration",
       [](World& w) {
         w.DeleteClaim(w.names[1]);
         w.cluster.spec.config.snapshot_count = 500;
       }},
      {"all claims deleted, then a new configuration",
       [](World& w) {
         for (const std::string& name : w.names) w.DeleteClaim(name);
         w.cluster.spec.config.snapshot_count = 500;
       }},
      {"claim deleted, and no room for a fourth pod",
       [](World& w) {
         w.room = 3;
         w.DeleteClaim(w.names[1]);
       }},
      {"volume lost, then a new configuration",
       [](World& w) {
         w.LoseVolume(w.names[1]);
         w.cluster.spec.config.snapshot_count = 500;
       }},
      {"hibernate and wake",
       [](World& w) {
         w.cluster.spec.replicas = 0;
         Operate(w, 20);
         w.cluster.spec.replicas = 3;
       }},
      {"two of three on one node", ColocateTwoMembers},
      {"two of three on one node, and then a new configuration",
       [](World& w) {
         ColocateTwoMembers(w);
         w.Pass(minutes(20));
         Operate(w, 3);
         w.cluster.spec.config.snapshot_count = 500;
       }},
      {"larger volumes", [](World& w) { w.cluster.spec.storage.size = {"16Gi"}; }},
      {"larger volumes, and file systems that grow offline",
       [](World& w) {
         w.grows_offline = true;
         w.cluster.spec.config.quota_backend = {"4Gi"};
         w.cluster.spec.storage.size = {"16Gi"};
       }},
      {"larger volumes of a class that cannot grow",
       [](World& w) {
         w.expandable = false;
         w.cluster.spec.storage.size = {"16Gi"};
       }},
      {"another storage class for one member",
       [](World& w) { w.cluster.spec.storage.storage_class_name = "fast"; }, 1},
      {"two of three volumes lost, and a person agrees to go on",
       [](World& w) {
         w.LoseVolume(w.names[1]);
         w.LoseVolume(w.names[0]);
         w.ApproveRecovery();
       }},
      {"three of five volumes lost, and the spec allows to go on",
       [](World& w) {
         w.cluster.spec.repair.quorum_loss = api::Automation::kAuto;
         for (const int lost : {4, 2, 0}) w.LoseVolume(w.names[static_cast<std::size_t>(lost)]);
       },
       5},
      {"two of three machines gone, and a person agrees to go on",
       [](World& w) {
         EXPECT_TRUE(w.LoseMachines());
         w.ApproveRecovery();
       }},
      {"a recovery that is taken back", [](World& w) { TakeRecoveryBack(w); }},
      {"a recovery that is taken back, and then preferred",
       [](World& w) {
         TakeRecoveryBack(w);
         EXPECT_TRUE(Converge(w)) << w.Describe() << Describe(PlanFor(w));
         EXPECT_TRUE(w.UndoRecovery());
       }},
      {"a recovery that is taken back while the machines are still gone",
       [](World& w) {
         Recover(w);
         EXPECT_TRUE(w.UndoRecovery());
         Operate(w, 30);
         EXPECT_EQ(w.HealthyVoters(), 3) << "the present members serve until the others can";
         w.BringMachinesBack();
       }},
      {"a full store", [](World& w) { w.FillStore(World::kQuota / 2); }},
      {"a node of three is drained", DrainOne},
      {"the node of the only member is drained", DrainOne, 1},
      {"a node of two is drained", DrainOne, 2},
      {"the node of the only member is drained, and no other has room",
       [](World& w) {
         w.room = 1;
         DrainOne(w);
       },
       1},
      {"a return to a backup", [](World& w) { w.RestoreInPlace(); }},
      {"a return to a backup of a single member", [](World& w) { w.RestoreInPlace(); }, 1},
      {"a return to a backup after the quorum was lost",
       [](World& w) {
         w.LoseVolume(w.names[1]);
         w.LoseVolume(w.names[0]);
         w.RestoreInPlace();
       }},
      {"a return that is taken back",
       [](World& w) {
         Return(w);
         EXPECT_TRUE(w.UndoRestore());
       }},
      {"a return that is taken back, because the backup is damaged",
       [](World& w) {
         w.backup_damaged = true;
         w.RestoreInPlace();
         Operate(w, 30);
         EXPECT_EQ(w.HealthyVoters(), 0);
         EXPECT_TRUE(w.UndoRestore());
       }},
      {"a return to another backup, because the first one is damaged",
       [](World& w) {
         w.backup_damaged = true;
         w.RestoreInPlace();
         Operate(w, 30);
         w.backup_damaged = false;
         w.RestoreInPlace();
       }},
      {"a second return to the same backup",
       [](World& w) {
         Return(w);
         w.RestoreInPlace();
       }},
  };
  return stories;
}

World Begin(const Story& story) {
  World world(story.replicas);
  if (story.begin) {
    EXPECT_TRUE(Converge(world)) << world.Describe();
    story.begin(world);
  }
  return world;
}

TEST(ExploreTest, EveryStoryEndsWell) {
  for (const Story& story : Stories()) {
    SCOPED_TRACE(story.name);
    World world = Begin(story);
    EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
    EXPECT_EQ(Violations(world), "");
  }
}

// Step number `at` of the story is left out, done twice, or done a second time `later` steps on by
// an operator that still believes in it. What the others do is planned afresh.
enum class Mishap { kNotDone, kDoneTwice, kDoneLate };

bool RunWithMishap(World& world, int at, Mishap mishap, int later) {
  std::optional<Step> stale;
  for (int i = 0; i < 600; ++i) {
    const Plan plan = PlanFor(world);
    if (plan.step() && !(i == at && mishap == Mishap::kNotDone)) world.Do(*plan.step());
    if (i == at && plan.step()) stale = *plan.step();
    const bool again = (mishap == Mishap::kDoneTwice && i == at) ||
                       (mishap == Mishap::kDoneLate && i == at + later);
    if (again && stale) world.Do(*stale, false);
    if (!plan.step() && world.IsConverged() && i > at + later) return true;
    world.StepEnvironment(static_cast<std::uint64_t>(i) * 7919);
    world.StepEnvironment(static_cast<std::uint64_t>(i) * 104729);
    world.Pass(PauseAfter(plan, world));
  }
  return false;
}

TEST(ExploreTest, AStepLostDoubledOrLateNeverHarmsAndTheStoryStillEndsWell) {
  for (const Story& story : Stories()) {
    for (int at = 0; at < 30; ++at) {
      for (const auto& [mishap, later] :
           std::vector<std::pair<Mishap, int>>{{Mishap::kNotDone, 0},
                                               {Mishap::kDoneTwice, 0},
                                               {Mishap::kDoneLate, 2},
                                               {Mishap::kDoneLate, 9}}) {
        World world = Begin(story);
        const bool well = RunWithMishap(world, at, mishap, later);
        ASSERT_TRUE(well && world.violations().empty())
            << story.name << ", step " << at << ", mishap " << static_cast<int>(mishap) << " later "
            << later << "\n"
            << Violations(world) << world.Describe() << Describe(PlanFor(world));
      }
    }
  }
}

// One random thing happens, good or bad. Data is taken from at most one voter until all are whole
// again; a claim that a pod holds may be deleted at any moment, because that takes no data yet.
void Happen(World& world, std::mt19937_64& random, int& faults) {
  const auto pick = [&](std::uint64_t n) { return random() % n; };
  if (pick(12) != 0 || faults == 0 || world.names.empty()) {
    world.StepEnvironment(random());
    return;
  }
  --faults;
  const std::string victim = world.names[pick(world.names.size())];
  switch (pick(18)) {
    case 17:  // more is lost at once than a quorum can bear
      if (!world.IsConverged() || world.names.size() < 3) break;
      world.cluster.spec.repair.quorum_loss = api::Automation::kAuto;
      for (std::size_t i = world.names.size() / 2 + 1; i > 0; --i) world.LoseVolume(world.names[i]);
      break;
    case 0:
      if (!world.IsDoomed(victim)) world.DeletePod(victim);
      break;
    case 8:
      world.DeleteClaim(victim);
      break;
    case 9:
      for (const std::string& name : world.names) world.DeleteClaim(name);
      break;
    case 10:
      world.cluster.spec.config.snapshot_count = static_cast<std::int64_t>(500 + pick(100));
      world.refuses = pick(2) == 0;
      break;
    case 14:  // before the cluster is formed, its first member is made anew for this
      if (world.cluster.status.cluster_id.empty()) break;
      world.cluster.spec.storage.size = {std::to_string(10 + pick(50)) + "Gi"};
      world.grows_offline = pick(2) == 0;
      break;
    case 16:
      world.FillStore(World::kQuota / 2);
      break;
    case 15:
      if (world.cluster.status.cluster_id.empty()) break;
      world.cluster.spec.storage.storage_class_name = pick(2) == 0 ? "fast" : "slow";
      world.expandable = pick(2) == 0;
      break;
    case 11:
      if (!world.NodeOf(victim).empty()) world.Cordon(world.NodeOf(victim));
      break;
    case 12:
      if (!world.NodeOf(victim).empty()) world.Drain(world.NodeOf(victim));
      break;
    case 13:
      world.Uncordon();
      break;
    case 1:
      if (world.IsConverged() && world.HealthyVoters() > 2) world.LoseVolume(victim);
      break;
    case 2:
      if (world.IsConverged() && world.HealthyVoters() > 2) world.CorruptData(victim);
      break;
    case 3:
      world.Silence(victim);
      break;
    case 4:
      world.RemoveByHand(victim);
      break;
    case 5:
      world.WipeStatus();
      break;
    case 6:  // without claim and record, nothing would protect the data
      if (!world.IsDoomed(victim)) world.LoseSlotRecord(victim);
      break;
    default:
      world.cluster.spec.replicas = std::array{1, 3, 5, 4, 2}[pick(5)];
      break;
  }
}

// A person returns the cluster to a backup, or takes that back, or thinks better of it.
void MaybeReturn(World& world, std::mt19937_64& random) {
  switch (random() % 40) {
    case 0:
      world.RestoreInPlace();
      break;
    case 1:
      static_cast<void>(world.UndoRestore());
      break;
    case 2:
      world.Withdraw();
      break;
    case 3:
      world.backup_damaged = !world.backup_damaged;
      break;
    default:
      break;
  }
}

// Quorum is lost, and the survivor's claim is deleted too. A recovery would restart its pod and so
// delete the data, and only the user can go on.
bool AsksToSaveTheLastCopy(World& world) {
  const Plan plan = PlanFor(world);
  const Observed seen = world.Observe();
  const auto& desired = world.WhatIsDesired();
  const View view(desired, seen, world.now);
  const QuorumAssessment quorum = AssessQuorum(view);
  return quorum.voters - quorum.lost < View::Quorum(quorum.voters) && quorum.survivor != nullptr &&
         world.IsDoomed(quorum.survivor->name) && plan.NeedsUser() &&
         plan.waiting_for.find("save") != std::string::npos;
}

constexpr std::size_t kStaleSteps = 8;  // how far behind a second operator may be

struct OldStep {
  Step step;
  std::string last_restore;  // when it was planned
};

std::string LastRestoreOf(World& world) {
  return world.WhatIsDesired().history.last_restore.restore;
}

// act/ records no ID that was seen before a restore:
// LoopTest.AnIdFromBeforeAReturnIsNotPutOnRecord.
void DoLate(World& world, const OldStep& old) {
  if (!std::holds_alternative<LatchClusterId>(old.step) || old.last_restore == LastRestoreOf(world))
    world.Do(old.step, false);
}

void Walk(std::uint64_t seed, bool returns = false) {
  std::mt19937_64 random(seed);
  World world(std::array{1, 3, 5}[random() % 3]);
  world.cluster.spec.repair.max_replacements_per_hour = 20;
  std::vector<OldStep> old_steps;
  int faults = 4;
  for (int i = 0; i < 250; ++i) {
    const Plan plan = PlanFor(world);
    if (plan.step()) old_steps.push_back({*plan.step(), LastRestoreOf(world)});
    Trace(plan, world);
    const std::uint64_t dice = random() % 10;
    if (plan.step() && dice < 6) world.Do(*plan.step());
    if (old_steps.size() > kStaleSteps) old_steps.erase(old_steps.begin());
    if (dice == 9 && !old_steps.empty()) DoLate(world, old_steps[random() % old_steps.size()]);
    Happen(world, random, faults);
    Happen(world, random, faults);
    if (returns) MaybeReturn(world, random);
    world.Pass(seconds(random() % 20));
    ASSERT_EQ(Violations(world), "") << "seed " << seed << "\n" << world.Describe();
  }
  world.Unsilence();
  world.Uncordon();
  world.refuses = false;
  world.backup_damaged = false;
  // A member that was silent for ten minutes after its update has been rolled back. The user
  // retries.
  if (world.cluster.status.update.reason == "its server is not responding") {
    world.cluster.spec.update.rollback = api::Automation::kManual;
  }
  ASSERT_TRUE(Converge(world) || AsksToSaveTheLastCopy(world))
      << "seed " << seed << "\n"
      << world.Describe() << Describe(PlanFor(world));
  ASSERT_EQ(Violations(world), "") << "seed " << seed << "\n" << world.Describe();
}

TEST(ExploreTest, ARecoveryIsOfferedAfterTheLossOfTwoVolumesAndTheStatus) {
  Walk(655959655);
}

void WalkAll(std::uint64_t usual_count, bool returns) {
  const char* walks = std::getenv("QUORATE_WALKS");
  const std::uint64_t count = walks ? std::strtoull(walks, nullptr, 10) : usual_count;
  const std::uint64_t seed = test::FirstSeed();
  for (std::uint64_t i = 0; i < count && !testing::Test::HasFatalFailure(); ++i) {
    SCOPED_TRACE("replay: QUORATE_WALKS=1 QUORATE_SEED=" + std::to_string(seed + i) +
                 " operator_plan_test");
    Walk(seed + i, returns);
  }
}

TEST(ExploreTest, RandomFaultsNeverBreakAnInvariantAndTheClusterConverges) {
  WalkAll(100, /*returns=*/false);
}

TEST(ExploreTest, RandomFaultsDuringReturnsNeverRunTwoClustersNorLoseData) {
  WalkAll(50, /*returns=*/true);
}

TEST(ExploreTest, ASeedIsSealedBeforeAnEarlySecondMemberJoins) {
  World world(3);
  for (int i = 0; i < 30 && world.Observe().annotated_cluster_id.empty(); ++i) Operate(world, 1);
  world.Do(CreateSlot{world.Observe().fresh_name, api::JoinMode::kLearner,
                      api::SlotReason::kScaleUp, ""},
           false);
  ASSERT_EQ(world.Observe().slots.size(), 2U);
  ASSERT_TRUE(world.Observe().slots[0].pod->starts_new);
  EXPECT_TRUE(Converge(world)) << world.Describe() << Describe(PlanFor(world));
  EXPECT_EQ(Violations(world), "");
}

TEST(ExploreTest, TheUserDecidesWhenAnUnsealedMemberOfTwoRestarts) {
  const std::string plan =
      PlayScene("cluster replicas=3\nmember a voter leader new\nmember b voter\n");
  EXPECT_NE(plan.find(" delete pod "), std::string::npos) << plan;
  EXPECT_EQ(plan.find("DeletePod"), std::string::npos) << plan;
  const std::string restarted =
      PlayScene("cluster replicas=3\nmember a voter leader\nmember b voter\n");
  EXPECT_NE(restarted.find("CreateSlot"), std::string::npos) << restarted;
}

}  // namespace
}  // namespace quorate::op::plan
