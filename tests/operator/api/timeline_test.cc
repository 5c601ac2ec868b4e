#include "operator/model/timeline.h"

#include <gtest/gtest.h>

#include <set>

#include "operator/api/names.h"
#include "operator/model/history.h"
#include "tests/operator/api/history_edits.h"

namespace quorate::op::api {
namespace {

class TimelineTest : public testing::Test {
 protected:
  TimelineTest() { cluster_.meta.uid = "uid-1"; }

  Time Later() { return now_ += std::chrono::minutes(1); }
  void Restore(const model::RestoreOrder& order) {
    model::Order(cluster_, order);
    model::Apply(cluster_, model::BeginRestore(cluster_, order.restore, Later()).value());
  }
  void Serve(const char* id) { cluster_.meta.annotations[std::string(kAnnotationClusterId)] = id; }

  EtcdCluster cluster_;
  Time now_{std::chrono::hours(490'000)};
};

TEST_F(TimelineTest, EveryForkStartsATimelineThatNamesItsParent) {
  EXPECT_EQ(model::CurrentTimelineId(cluster_), "initial");
  EXPECT_EQ(model::BranchTimeOf(cluster_), std::nullopt);
  Serve("cafe");
  Restore({"r0", "failed", RestoreSpec{}});
  EXPECT_TRUE(model::TimelinesOf(cluster_).empty()) << "a restore that never served has no data";
  Restore({"r1", "back", RestoreSpec{}, 90, "", "db/a/u/monday", 40});
  Serve("beef");
  Restore({"r2", "undo", std::nullopt});
  model::Fork(cluster_, "QuorumRecovery", Later());
  model::Fork(cluster_, "UndoRecovery", Later());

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
  model::History history;
  for (const unsigned recoveries : {1U, 2U}) {
    history.old_members.since = Later();
    model::StartRecoveryTimeline(history, "uid-1", "c1", Later());
    model::StartRecoveryTimeline(history, "uid-1", "c1", Later());
    EXPECT_EQ(history.timelines.size(), recoveries);
  }
}

TEST_F(TimelineTest, TheJumpAtARestoreDoesNotCountAsWrites) {
  const std::vector<model::Timeline> forks = {
      {.id = "a", .branch_revision = 40, .source_timeline = "initial", .start_revision = 1000},
      {.id = "b", .branch_revision = 30, .source_timeline = "initial", .start_revision = 2000}};
  EXPECT_EQ(model::RevisionsSince(forks, 2007, "b", 2002), 5);
  EXPECT_EQ(model::RevisionsSince(forks, 2007, "initial", 20), 17);
  EXPECT_EQ(model::RevisionsSince(forks, 2007, "initial", 35), std::nullopt);
  EXPECT_EQ(model::RevisionsSince(forks, 2007, "a", 1003), std::nullopt);
}

TEST_F(TimelineTest, TheRecordIsBoundedAndNoIdIsUsedTwice) {
  std::set<std::string> ids;
  for (int i = 0; i < 40; ++i) {
    model::Fork(cluster_, "UndoRecovery", now_);
    ids.insert(model::CurrentTimelineId(cluster_));
  }
  EXPECT_EQ(ids.size(), 40U);
  EXPECT_EQ(model::TimelinesOf(cluster_).size(), 16U);
}

TEST_F(TimelineTest, ARecoveryByAnOlderOperatorHasABranchTime) {
  cluster_.meta.annotations["quorate.dev/recovered-at"] = FormatTime(now_);
  EXPECT_EQ(model::BranchTimeOf(cluster_), now_);
}

}  // namespace
}  // namespace quorate::op::api
