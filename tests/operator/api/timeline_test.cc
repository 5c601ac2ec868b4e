#include "api/timeline.h"

#include <gtest/gtest.h>

#include <set>

#include "api/former_members.h"
#include "api/names.h"

namespace quorate::api {
namespace {

class TimelineTest : public testing::Test {
 protected:
  TimelineTest() { cluster_.meta.uid = "uid-1"; }

  Time Later() { return now_ += std::chrono::minutes(1); }
  void Apply(const AnnotationChanges& changes) {
    for (const auto& [key, value] : changes) cluster_.meta.annotations[key] = value.value_or("");
  }
  void LoseQuorum() {
    cluster_.meta.annotations[std::string(kAnnotationFormerMembers)] =
        RecordOfFormerMembers({.voters = 3, .volumes = {}, .since = Later(), .returning = {}});
  }

  EtcdCluster cluster_;
  Time now_{std::chrono::hours(490'000)};
};

TEST_F(TimelineTest, EveryForkStartsATimelineThatNamesItsParent) {
  EXPECT_EQ(CurrentTimelineId(cluster_), "initial");
  EXPECT_EQ(BranchTimeOf(cluster_), std::nullopt);
  Apply(MakeOrder({"r1", "back", RestoreSpec{}, 90, "", "db/a/u/monday", 40}));
  const auto order = OrderOf(cluster_);
  ASSERT_TRUE(order);
  Apply(BranchForRestore(cluster_, *order, Later()));
  Apply(BranchForRestore(cluster_, {"r2", "undo", std::nullopt}, Later()));
  LoseQuorum();
  Apply(BranchForRecovery(cluster_, Later()));
  Apply(BranchForUndoOfRecovery(cluster_, Later()));

  const auto timelines = TimelinesOf(cluster_);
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
  EXPECT_EQ(BranchTimeOf(cluster_), now_);
  cluster_.meta.uid = "uid-2";
  EXPECT_EQ(CurrentTimelineId(cluster_), parent) << "a re-created object stays on its timeline";
}

TEST_F(TimelineTest, ARecoveryHasOneTimelineHoweverOftenItsPodIsCreated) {
  LoseQuorum();
  Apply(BranchForRecovery(cluster_, Later()));
  EXPECT_TRUE(BranchForRecovery(cluster_, Later()).empty());
  LoseQuorum();
  Apply(BranchForRecovery(cluster_, Later()));
  EXPECT_EQ(TimelinesOf(cluster_).size(), 2U);
}

TEST_F(TimelineTest, ABootstrapFromABackupIsOnlyEverTheFirstTimeline) {
  Apply(BranchForBootstrap(cluster_, "db/a/u/monday", Later()));
  EXPECT_EQ(TimelinesOf(cluster_).size(), 1U);
  EXPECT_TRUE(BranchForBootstrap(cluster_, "db/a/u/monday", Later()).empty());
}

TEST_F(TimelineTest, TheRecordIsBoundedAndNoIdIsUsedTwice) {
  std::set<std::string> ids;
  for (int i = 0; i < 40; ++i) {
    Apply(BranchForUndoOfRecovery(cluster_, now_));
    ids.insert(CurrentTimelineId(cluster_));
  }
  EXPECT_EQ(ids.size(), 40U);
  EXPECT_EQ(TimelinesOf(cluster_).size(), 16U);
}

TEST_F(TimelineTest, ARecoveryByAnOlderOperatorHasABranchTime) {
  cluster_.meta.annotations[std::string(kAnnotationRecovered)] = FormatTime(now_);
  EXPECT_EQ(BranchTimeOf(cluster_), now_);
}

}  // namespace
}  // namespace quorate::api
