// Retention after the cluster's history has forked.
#include <gtest/gtest.h>

#include "operator/api/cluster_identity.h"
#include "operator/api/names.h"
#include "operator/backup_plan/retention.h"
#include "operator/model/timeline.h"

namespace quorate::op::backup_plan {
namespace {

constexpr api::Time kFirstDay{std::chrono::hours(24 * 10000)};

api::EtcdBackup RunOfDay(int day, std::int64_t revision) {
  api::EtcdBackup run;
  run.meta.name = "day-" + std::to_string(day);
  run.spec.store_ref.name = "s";
  run.spec.deletion_policy = api::Reclaim::kDelete;
  run.status.phase = api::BackupPhase::kCompleted;
  run.status.cluster_uid = "u";
  run.status.cluster_id = "cafe";
  run.status.revision = revision;
  run.status.completion_time = kFirstDay + std::chrono::days(day);
  return run;
}

// Only the last recovery is on record. The backups of day 1 have the highest revisions, but a
// recovery on day 2 discarded these changes.
TEST(RecoveredRunsTest, TheNewestBackupStaysAfterTwoRecoveries) {
  api::EtcdCluster cluster;
  cluster.meta.uid = "u";
  cluster.status.conditions = {{"Available", api::ConditionStatus::kTrue, 0, {}, "Test", ""}};
  cluster.meta.annotations["quorate.dev/recovered-at"] =
      api::FormatTime(kFirstDay + std::chrono::days(5));
  api::EtcdBackupSchedule schedule;
  schedule.spec.retention.keep_last = 1;
  const std::vector<api::EtcdBackup> runs = {RunOfDay(1, 900), RunOfDay(3, 500), RunOfDay(4, 600)};
  const auto surplus =
      Surplus(schedule, cluster, runs, schedule::TimeZone::Utc(), kFirstDay + std::chrono::days(6));
  ASSERT_EQ(surplus.size(), 2U);
  EXPECT_EQ(surplus[0].name, "day-1");
  EXPECT_EQ(surplus[1].name, "day-3");
}

class ForkedRetentionTest : public testing::Test {
 protected:
  ForkedRetentionTest() {
    cluster_.meta.uid = "u";
    cluster_.status.conditions = {{"Available", api::ConditionStatus::kTrue, 0, {}, "Test", ""}};
  }
  // What a schedule with keepLast: 1 deletes.
  std::string Deleted(const std::vector<api::EtcdBackup>& runs) const {
    api::EtcdBackupSchedule schedule;
    schedule.spec.store_ref.name = "s";
    schedule.spec.retention.keep_last = 1;
    std::string names;
    for (const ExpiredRun& run :
         Surplus(schedule, cluster_, runs, schedule::TimeZone::Utc(), kFirstDay)) {
      names += run.name + " ";
    }
    return names;
  }

  api::EtcdCluster cluster_;
};

// The upload of day-4 began before the recovery and ended after the first new backup.
TEST_F(ForkedRetentionTest, TheOnlyBackupOfTheCurrentTimelineStays) {
  cluster_.meta.annotations["quorate.dev/timelines"] = backup_contract::FormatTimelines(
      {{.id = "t2",
        .cause = backup_contract::kCauseQuorumRecovery,
        .start = api::FormatTime(kFirstDay + std::chrono::days(2))}});
  std::vector<api::EtcdBackup> runs = {RunOfDay(1, 800), RunOfDay(3, 500), RunOfDay(4, 900)};
  runs[1].status.timeline = "t2";
  runs[2].status.timeline = backup_contract::kInitialTimeline;
  EXPECT_EQ(Deleted(runs), "day-1 day-4 ");
}

// The clock of the second source was slow.
TEST_F(ForkedRetentionTest, OfTwoSourcesOfRestoresTheLaterOneKeepsItsBackup) {
  cluster_.status.cluster_id = "d00d";
  const auto restore = [](const char* id, const char* source) {
    return backup_contract::Timeline{.id = id,
                                     .cause = backup_contract::kCauseRestore,
                                     .start = api::FormatTime(kFirstDay + std::chrono::days(3)),
                                     .source_cluster = source};
  };
  cluster_.meta.annotations["quorate.dev/timelines"] =
      backup_contract::FormatTimelines({restore("t2", "cafe"), restore("t3", "beef")});
  std::vector<api::EtcdBackup> runs = {RunOfDay(2, 900), RunOfDay(1, 800)};
  runs[1].status.cluster_id = "beef";
  EXPECT_EQ(Deleted(runs), "day-2 ");
  cluster_.meta.annotations["quorate.dev/timelines"] = backup_contract::FormatTimelines(
      {restore("t2", "cafe"), restore("t3", "beef"), restore("t4", "cafe")});
  EXPECT_EQ(Deleted(runs), "day-2 ") << "going back to the first source does not make it newer";
}

// The cluster was restored from volume snapshots that are older than its last backup.
TEST_F(ForkedRetentionTest, AClusterWithANewUidKeepsItsOwnBackupAndExpiresTheOlderOnes) {
  const std::string identity = api::MakeIdentityRecord(cluster_, "u");
  cluster_.meta.uid = "new";
  std::vector<api::EtcdBackup> runs = {RunOfDay(1, 800), RunOfDay(2, 900), RunOfDay(3, 500)};
  runs[2].status.cluster_uid = "new";
  EXPECT_EQ(Deleted(runs), "") << "another cluster with the same name";
  cluster_.meta.annotations[std::string(api::kAnnotationIdentity)] = identity;
  EXPECT_EQ(Deleted(runs), "day-1 day-2 ");
}

class RecreatedRetentionTest : public ForkedRetentionTest {
 protected:
  RecreatedRetentionTest() {
    const std::string identity = api::MakeIdentityRecord(cluster_, "u");
    cluster_.meta.uid = "new";
    cluster_.meta.annotations[std::string(api::kAnnotationIdentity)] = identity;
    cluster_.meta.annotations[std::string(api::kAnnotationClusterId)] = "c3";
    runs_[2].status.cluster_uid = "new";
    runs_[2].status.cluster_id = "c3";
  }
  void Store(const model::History& history) {
    for (const auto& [name, value] : model::WriteHistory(history)) {
      if (value) cluster_.meta.annotations[name] = *value;
    }
  }

  std::vector<api::EtcdBackup> runs_ = {RunOfDay(1, 800), RunOfDay(2, 900), RunOfDay(3, 500)};
};

TEST_F(RecreatedRetentionTest, TheBackupsOfACopyThatTheClusterMayLackStay) {
  model::History history;
  history.position.origin = {"db/a/new", backup_contract::kOriginVolumes};
  Store(history);
  EXPECT_EQ(Deleted(runs_), "") << "no store has answered";
  history.position.comparison.stores = {"far"};
  Store(history);
  EXPECT_EQ(Deleted(runs_), "") << "only another store has answered";
  history.position.comparison = {.stores = {"s"}, .others = {{"db/a/u"}}};
  Store(history);
  EXPECT_EQ(Deleted(runs_), "") << "the copy is offered";
  history.position.comparison.others.clear();
  Store(history);
  EXPECT_EQ(Deleted(runs_), "day-1 day-2 ");
}

TEST_F(RecreatedRetentionTest, AClusterIdThatIsNotOnRecordIsOlderThanThoseThatAre) {
  runs_[1].status.cluster_id = "c2";
  model::History history;
  history.last_restore.past = {"c2"};
  Store(history);
  EXPECT_EQ(Deleted(runs_), "day-1 day-2 ") << "the oldest comes first";
}

}  // namespace
}  // namespace quorate::op::backup_plan
