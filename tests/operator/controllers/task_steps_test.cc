// Which task comes first, which member is next, and whose data differs.
#include "operator/controllers/task/task_steps.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>

namespace quorate::op::controllers {
namespace {

using api::TaskOutcome;
using api::TaskPhase;
using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr api::Time kNow{seconds(1000)};

api::EtcdTask TaskOf(const std::string& name, int created, TaskPhase phase = TaskPhase::kPending) {
  api::EtcdTask task;
  task.meta.name = name;
  task.meta.created = api::Time(seconds(created));
  task.spec.cluster_ref.name = "a";
  task.spec.restart.emplace();
  task.status.phase = phase;
  return task;
}

TEST(TaskStepsTest, TasksOfAClusterComeInTheOrderOfTheirCreation) {
  const api::EtcdTask first = TaskOf("z", 1);
  const api::EtcdTask second = TaskOf("a", 2);
  EXPECT_EQ(task::TaskBefore(first, {first, second}), "");
  EXPECT_EQ(task::TaskBefore(second, {first, second}), "z");
  EXPECT_EQ(task::TaskBefore(second, {TaskOf("z", 1, TaskPhase::kFailed), second}), "");
  EXPECT_EQ(task::TaskBefore(first, {first, TaskOf("a", 1, TaskPhase::kRunning)}), "a")
      << "a restart that has begun continues";
  api::EtcdTask elsewhere = first;
  elsewhere.spec.cluster_ref.name = "b";
  EXPECT_EQ(task::TaskBefore(second, {elsewhere, second}), "");
}

TEST(TaskStepsTest, DryRunsAndCompactionsBlockNoOtherTask) {
  api::EtcdTask dry = TaskOf("dry", 1);
  dry.spec.dry_run = true;
  api::EtcdTask compaction = TaskOf("compaction", 1);
  compaction.spec.restart.reset();
  compaction.spec.compact = api::CompactTask{std::chrono::hours(1), std::nullopt};
  const api::EtcdTask other = TaskOf("other", 2, TaskPhase::kRunning);
  for (const api::EtcdTask& one : {dry, compaction}) {
    EXPECT_EQ(task::TaskBefore(one, {one, other}), "");
    EXPECT_EQ(task::TaskBefore(other, {one, other}), "");
  }
  compaction.status.start_time = kNow;
  EXPECT_EQ(task::DeadlineOf(compaction), kNow + std::chrono::minutes(90));
}

// Three members that serve; c leads.
struct Scene {
  std::vector<api::TaskStep> steps;
  std::vector<task::TaskPod> pods;
  std::vector<task::TaskMember> members;

  Scene() {
    for (const char* name : {"c", "a", "b"}) {
      steps.push_back({name, TaskOutcome::kPending, "", "old"});
      pods.push_back({name, "old", true, kNow - seconds(60)});
      task::TaskMember& member = members.emplace_back();
      member.name = name;
      member.id = MemberId{static_cast<std::uint64_t>(members.size())};
      member.healthy = true;
      member.leads = member.name == "c";
    }
  }
  task::RestartChoice Choose(const std::string& unrest = "") {
    return task::ChooseRestart(steps, pods, members, unrest, kNow);
  }
};

TEST(TaskStepsTest, FollowersAreRestartedFirstAndTheLeaderHandsOver) {
  Scene scene;
  EXPECT_EQ(scene.Choose().move, task::RestartMove::kEvict);
  EXPECT_EQ(scene.Choose().member, "a");
  scene.pods[1].uid = scene.pods[2].uid = "new";
  EXPECT_EQ(scene.Choose().move, task::RestartMove::kMoveLeader);
  EXPECT_EQ(scene.steps[1].outcome, TaskOutcome::kDone);
  scene.members[0].leads = false;
  scene.members[1].leads = true;
  EXPECT_EQ(scene.Choose().move, task::RestartMove::kEvict);
  EXPECT_EQ(scene.Choose().member, "c");
  scene.pods[0].uid = "new";
  EXPECT_EQ(scene.Choose().move, task::RestartMove::kDone);
}

TEST(TaskStepsTest, NoMemberIsRestartedWhileAnotherIsDown) {
  Scene scene;
  scene.pods[1] = {"a", "new", false, std::nullopt};
  EXPECT_EQ(scene.Choose().why, "a is restarting");
  scene.pods[1].ready = true;
  scene.members[1].healthy = false;
  EXPECT_EQ(scene.Choose().why, "a is restarting") << "its server must know a leader, too";
  scene.members[1].healthy = true;
  scene.pods[1].ready_since = kNow - seconds(2);
  EXPECT_THAT(scene.Choose().why, HasSubstr("to stay ready until"));
  scene.pods[1].ready_since = kNow - seconds(10);
  EXPECT_EQ(scene.Choose("the operator rolls").why, "b is next; the operator rolls");
  scene.members[0].healthy = false;
  EXPECT_EQ(scene.Choose().why, "b is next; waiting for c to respond");
}

TEST(TaskStepsTest, AMemberLeavesOnlyIfTheOthersAreAQuorum) {
  Scene scene;
  EXPECT_TRUE(task::MayLeave(scene.members[0], scene.members));
  scene.members[1].healthy = false;
  EXPECT_FALSE(task::MayLeave(scene.members[0], scene.members));
  EXPECT_TRUE(task::MayLeave(scene.members[1], scene.members)) << "the one that does not answer";
  EXPECT_FALSE(task::MayLeave(scene.members[0], {scene.members[0]})) << "the only one";
}

TEST(TaskStepsTest, TheMinorityIsReportedAsInconsistent) {
  EXPECT_THAT(*task::Differing({{"a", 1, 0}, {"b", 1, 0}, {"c", 1, 0}}), IsEmpty());
  EXPECT_THAT(*task::Differing({{"a", 1, 0}, {"b", 2, 0}, {"c", 1, 0}}), ElementsAre("b"));
  EXPECT_THAT(*task::Differing({{"a", 1, 0}, {"b", 2, 0}}), ElementsAre("a", "b"));
  EXPECT_EQ(task::Differing({{"a", 1, 5}, {"b", 2, 7}}), std::nullopt);
}

TEST(TaskStepsTest, AClusterThatChangesIsLeftAlone) {
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.meta.generation = cluster.status.observed_generation = 3;
  cluster.status.conditions = {{"Ready", api::ConditionStatus::kTrue, 3, kNow, "x", ""}};
  EXPECT_EQ(task::DisruptionBlocker(cluster), "");
  cluster.status.plan = {.operation = api::Operation::kRoll, .reason = "another version"};
  EXPECT_EQ(task::DisruptionBlocker(cluster),
            "the operator is changing EtcdCluster a: another version");
  cluster.meta.generation = 4;
  EXPECT_THAT(task::DisruptionBlocker(cluster), HasSubstr("has not observed the current spec"));
  cluster.spec.paused = true;
  EXPECT_THAT(task::DisruptionBlocker(cluster), HasSubstr("is paused"));
}

}  // namespace
}  // namespace quorate::op::controllers
