// An order runs once, and a restored cluster starts above every revision that clients have seen.
#include "tests/operator/controllers/restore_inputs.h"

namespace quorate::op::controllers {
namespace {

TEST(RestoreRecordTest, AnOrderRunsOnceAndRestoredRevisionsExceedAllThatClientsHaveSeen) {
  restore::RestoreInput input = Begin();
  std::int64_t floor = 0;
  for (const char* uid : {"r1", "r2", "r3"}) {
    ExecuteOrder(input, uid);
    EXPECT_FALSE(model::BeginRestore(*input.cluster, uid, input.now).ok());
    IssueOrder(input, uid);
    EXPECT_FALSE(model::HistoryOf(*input.cluster).order) << "it was already executed";
    const model::LastRestore last_restore = model::HistoryOf(*input.cluster).last_restore;
    EXPECT_GT(last_restore.floor, 2 * floor);
    floor = last_restore.floor;
    EXPECT_EQ(model::RecordedClusterId(*input.cluster), "") << "the status still has the old id";
    input.cluster->meta.annotations[std::string(api::kAnnotationClusterId)] =
        last_restore.past.back();
    EXPECT_EQ(model::RecordedClusterId(*input.cluster), "") << "an old manifest brought it back";
    Serve(*input.cluster, std::string("id-of-") + uid);
  }
  EXPECT_EQ(model::HistoryOf(*input.cluster).last_restore.past,
            (std::vector<std::string>{"cafe", "id-of-r1", "id-of-r2"}));
}

// Restores the data of `source_revision` in a cluster whose backups show `newest`. Returns the
// revision at which the restored cluster starts.
std::int64_t RestoreRevision(restore::RestoreInput& input, const std::string& uid,
                             std::int64_t source_revision, std::int64_t newest) {
  model::Order(*input.cluster,
               {uid, uid, input.restore.spec.source, newest, "", "a/monday", source_revision});
  model::Apply(*input.cluster, model::BeginRestore(*input.cluster, uid, input.now).value());
  Serve(*input.cluster, "id-of-" + uid);
  return source_revision + model::RevisionBumpOf(model::HistoryOf(*input.cluster).last_restore);
}

// Revisions used to double with each restore, so the 34th one overflowed.
TEST(RestoreRecordTest, RevisionsGrowLinearlyWithRestoresAndUndos) {
  for (const bool has_backups : {true, false}) {
    restore::RestoreInput input = Begin();
    std::int64_t newest = 90;  // that a client has seen
    for (std::int64_t i = 1; i <= 100; ++i) {
      const std::string uid = "r" + std::to_string(i);
      const std::int64_t start = RestoreRevision(input, uid, newest - 5, has_backups ? newest : 0);
      ASSERT_GT(start, newest) << uid;
      ASSERT_LT(start, (2 * i + 1) * model::kRevisionBumpMin) << uid;
      newest = start + 1000;
      if (i % 2 != 0) continue;
      model::Order(*input.cluster, {"undo-" + uid, "undo", std::nullopt});
      model::Apply(*input.cluster,
                   model::BeginRestore(*input.cluster, "undo-" + uid, input.now).value());
    }
  }
}

TEST(RestoreRecordTest, ABackupFromAboveTheFloorRaisesTheNextFloor) {
  restore::RestoreInput input = Begin();
  const std::int64_t foreign = 50 * model::kRevisionBumpMin;
  const std::int64_t start = RestoreRevision(input, "r1", foreign, 90);
  EXPECT_EQ(start, foreign + model::kRevisionBumpMin);
  EXPECT_GT(RestoreRevision(input, "r2", 40, 90), start);
}

// It has no backup yet, so nothing shows which revisions its clients have seen.
TEST(RestoreRecordTest, ABootstrappedClusterIsRestoredAboveItsFirstBump) {
  restore::RestoreInput input = Begin();
  ExecuteOrder(input, "r1");
  const std::int64_t first = model::HistoryOf(*input.cluster).last_restore.floor;
  input = Begin();
  input.cluster->spec.bootstrap.emplace().restore.emplace();
  ExecuteOrder(input, "r1");
  EXPECT_GT(model::HistoryOf(*input.cluster).last_restore.floor, 2 * first);
}

}  // namespace
}  // namespace quorate::op::controllers
