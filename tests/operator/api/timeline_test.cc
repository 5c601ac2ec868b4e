#include "operator/model/timeline.h"

#include <gtest/gtest.h>

#include <set>

#include "operator/api/names.h"
#include "operator/model/former_members.h"

namespace quorate::op::api {
namespace {

class TimelineTest : public testing::Test {
 protected:
  TimelineTest() { cluster_.meta.uid = "uid-1"; }

  Time Later() { return now_ += std::chrono::minutes(1); }
  void Apply(const model::AnnotationChanges& changes) {
    for (const auto& [key, value] : changes) cluster_.meta.annotations[key] = value.value_or("");
  }
  void LoseQuorum() {
    cluster_.meta.annotations[std::string(model::kAnnotationFormerMembers)] =
        model::RecordOfFormerMembers(
            {.voters = 3, .volumes = {}, .since = Later(), .returning = {}});
  }

  EtcdCluster cluster_;
  Time now_{std::chrono::hours(490'000)};
};

TEST_F(TimelineTest, EveryForkStartsATimelineThatNamesItsParent) {
  EXPECT_EQ(model::CurrentTimelineId(cluster_), "initial");
  EXPECT_EQ(model::BranchTimeOf(cluster_), std::nullopt);
  Apply(model::MakeOrder({"r1", "back", RestoreSpec{}, 90, "", "db/a/u/monday", 40}));
  const auto order = model::OrderOf(cluster_);
  ASSERT_TRUE(order);
  Apply(model::BranchForRestore(cluster_, *order, Later()));
  Apply(model::BranchForRestore(cluster_, {"r2", "undo", std::nullopt}, Later()));
  LoseQuorum();
  Apply(model::BranchForRecovery(cluster_, Later()));
  Apply(model::BranchForUndoOfRecovery(cluster_, Later()));

  const auto timelines = model::TimelinesOf(cluster_);
  std::string causes;
  std::string parent = "initial";
  for (const backup_contract::Timeline& timeline : timelines) {
    causes += timeline.cause + " ";
    EXPECT_EQ(timeline.parent, parent);
    EXPECT_NE(timeline.id, parent);
    parent = timeline.id;
  }
  ASSERT_EQ(causes, "Restore Undo QuorumRecovery UndoRecovery ");
  EXPECT_EQ(timelines[0].source, "db/a/u/monday");
  EXPECT_EQ(timelines[0].branch_revision, 40);
  EXPECT_EQ(model::BranchTimeOf(cluster_), now_);
  cluster_.meta.uid = "uid-2";
  EXPECT_EQ(model::CurrentTimelineId(cluster_), parent)
      << "a re-created object stays on its timeline";
}

TEST_F(TimelineTest, ARecoveryHasOneTimelineHoweverOftenItsPodIsCreated) {
  LoseQuorum();
  Apply(model::BranchForRecovery(cluster_, Later()));
  EXPECT_TRUE(model::BranchForRecovery(cluster_, Later()).empty());
  LoseQuorum();
  Apply(model::BranchForRecovery(cluster_, Later()));
  EXPECT_EQ(model::TimelinesOf(cluster_).size(), 2U);
}

TEST_F(TimelineTest, ABootstrapFromABackupIsOnlyEverTheFirstTimeline) {
  Apply(model::BranchForBootstrap(cluster_, "db/a/u/monday", Later()));
  EXPECT_EQ(model::TimelinesOf(cluster_).size(), 1U);
  EXPECT_TRUE(model::BranchForBootstrap(cluster_, "db/a/u/monday", Later()).empty());
}

TEST_F(TimelineTest, TheRecordIsBoundedAndNoIdIsUsedTwice) {
  std::set<std::string> ids;
  for (int i = 0; i < 40; ++i) {
    Apply(model::BranchForUndoOfRecovery(cluster_, now_));
    ids.insert(model::CurrentTimelineId(cluster_));
  }
  EXPECT_EQ(ids.size(), 40U);
  EXPECT_EQ(model::TimelinesOf(cluster_).size(), 16U);
}

TEST_F(TimelineTest, ARecoveryByAnOlderOperatorHasABranchTime) {
  cluster_.meta.annotations[std::string(kAnnotationRecovered)] = FormatTime(now_);
  EXPECT_EQ(model::BranchTimeOf(cluster_), now_);
}

}  // namespace
}  // namespace quorate::op::api
