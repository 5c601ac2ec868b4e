#include "operator/backup_plan/retention.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/api/names.h"
#include "tests/operator/backup_plan/zones.h"

namespace quorate::op::backup_plan {
namespace {

using backup::retention::Backup;
using backup::retention::Verification;

using ::testing::ElementsAre;
using ::testing::IsEmpty;

const Time kNow = At("2026-11-21T12:00:00Z");

// One a day at noon, "d0" today, "d1" yesterday, ...; revisions fall with age.
std::vector<Backup> Days(int count) {
  std::vector<Backup> backups;
  backups.reserve(static_cast<std::size_t>(count));
  for (int i = 0; i < count; ++i) {
    backups.push_back({"d" + std::to_string(i), 1000 - i, kNow - std::chrono::hours(24 * i)});
  }
  return backups;
}

std::vector<std::string> Of(const api::RetentionSpec& retention, std::vector<Backup> backups) {
  return Expired(retention, std::move(backups), schedule::TimeZone::Utc(), kNow);
}

TEST(RetentionTest, WithoutRulesEverythingStays) {
  EXPECT_THAT(Of({}, Days(100)), IsEmpty());
}

TEST(RetentionTest, KeepLastKeepsTheNewest) {
  api::RetentionSpec retention;
  retention.keep_last = 2;
  EXPECT_THAT(Of(retention, Days(4)), ElementsAre("d3", "d2"));
}

TEST(RetentionTest, MaxAgeNeverTakesTheLastGoodOnes) {
  api::RetentionSpec retention;
  retention.max_age = std::chrono::hours(1);
  std::vector<Backup> old = Days(4);
  for (Backup& one : old) one.time -= std::chrono::hours(240);
  EXPECT_THAT(Of(retention, old), ElementsAre("d3", "d2", "d1"));
  retention.min_keep = 3;
  EXPECT_THAT(Of(retention, old), ElementsAre("d3"));
  retention.min_keep = 0;
  EXPECT_THAT(Of(retention, old), ElementsAre("d3", "d2", "d1")) << "one stays, come what may";
}

TEST(RetentionTest, TheCalendarKeepsTheNewestOfEachDayWeekAndMonth) {
  api::RetentionSpec retention;
  retention.daily = 2;
  std::vector<Backup> two_a_day = Days(3);
  for (const Backup& noon : Days(3)) {
    two_a_day.push_back(
        {noon.name + "-morning", noon.revision * 1 - 0, noon.time - std::chrono::hours(6)});
  }
  EXPECT_THAT(Of(retention, two_a_day),
              ElementsAre("d2-morning", "d2", "d1-morning", "d0-morning"));
  retention = {};
  retention.weekly = 2;  // 2026-11-21 is a Saturday: weeks begin on the 16th and the 9th
  EXPECT_THAT(Of(retention, Days(9)), ElementsAre("d8", "d7", "d5", "d4", "d3", "d2", "d1"));
  retention = {};
  retention.monthly = 2;
  EXPECT_THAT(Of(retention, {{"oct-31", 3, At("2026-10-31T23:00:00Z")},
                             {"oct-01", 2, At("2026-10-01T00:00:00Z")},
                             {"nov", 4, At("2026-11-02T00:00:00Z")},
                             {"sep", 1, At("2026-09-02T00:00:00Z")}}),
              ElementsAre("sep", "oct-01"));
}

TEST(RetentionTest, ABackupThatAnyRuleKeepsStays) {
  api::RetentionSpec retention;
  retention.keep_last = 1;
  retention.monthly = 2;
  EXPECT_THAT(Of(retention, Days(25)).size(), 23u);
}

TEST(RetentionTest, NewerMeansAHigherRevisionWhateverTheClockSaid) {
  api::RetentionSpec retention;
  retention.keep_last = 1;
  EXPECT_THAT(Of(retention, {{"clock-ahead", 5, kNow + std::chrono::hours(48)},
                             {"newest", 9, kNow - std::chrono::hours(1)}}),
              ElementsAre("clock-ahead"));
}

TEST(RetentionTest, DaysAreThoseOfTheZone) {
  api::RetentionSpec retention;
  retention.daily = 1;
  const std::vector<Backup> around_midnight = {{"late", 2, At("2026-11-20T23:30:00Z")},
                                               {"early", 1, At("2026-11-20T22:30:00Z")}};
  retention.daily = 2;
  EXPECT_THAT(Expired(retention, around_midnight, schedule::TimeZone::Utc(), kNow),
              ElementsAre("early"));
  EXPECT_THAT(Expired(retention, around_midnight, Berlin(), kNow), IsEmpty())
      << "half past eleven and half past midnight there";
}

TEST(RetentionTest, YearsKeepTheNewestOfEach) {
  api::RetentionSpec retention;
  retention.yearly = 2;
  EXPECT_THAT(Of(retention, {{"now", 5, kNow},
                             {"last-december", 4, At("2025-12-31T23:00:00Z")},
                             {"last-may", 3, At("2025-05-01T00:00:00Z")},
                             {"long-ago", 2, At("2024-05-01T00:00:00Z")}}),
              ElementsAre("long-ago", "last-may"));
}

std::vector<Backup> Sized(int count, std::int64_t bytes) {
  std::vector<Backup> backups = Days(count);
  for (Backup& one : backups) one.stored_bytes = bytes;
  return backups;
}

TEST(RetentionTest, ATotalSizeTakesTheOldestEvenIfOtherRulesKeepThem) {
  api::RetentionSpec retention;
  retention.max_total_size = {"250"};
  EXPECT_THAT(Of(retention, Sized(4, 100)), ElementsAre("d3", "d2")) << "without other rules too";
  retention.daily = 3;
  EXPECT_THAT(Of(retention, Sized(4, 100)), ElementsAre("d3", "d2"));
  retention.max_total_size = {"1Ki"};
  EXPECT_THAT(Of(retention, Sized(4, 100)), ElementsAre("d3")) << "there is room for three";
  retention.max_total_size = {"10"};
  EXPECT_THAT(Of(retention, Sized(4, 100)), ElementsAre("d3", "d2", "d1")) << "one stays anyway";
}

TEST(RetentionTest, TheNewestProvenBackupAndAllNewerOnesStay) {
  api::RetentionSpec retention;
  retention.keep_last = 1;
  retention.max_total_size = {"1"};
  std::vector<Backup> backups = Sized(5, 100);
  backups[2].verification = backups[4].verification = Verification::kRestored;
  const auto expired = [&](bool proving) {
    return Expired(retention, backups, schedule::TimeZone::Utc(), kNow, proving);
  };
  EXPECT_THAT(expired(true), ElementsAre("d4", "d3"));
  EXPECT_THAT(expired(false), ElementsAre("d4", "d3", "d1"))
      << "no newer one will be proven, and the store would fill up";
}

TEST(RetentionTest, ATrialThatTakesLongerThanTheNextRunsComesOut) {
  api::RetentionSpec retention;
  retention.keep_last = 1;
  std::vector<Backup> backups = Days(5);
  backups[1].verification = backups[3].verification = Verification::kPending;
  EXPECT_THAT(Of(retention, backups), ElementsAre("d4", "d2", "d1"));
}

TEST(RetentionTest, ADamagedBackupCountsForNothingAndGoesOnceANewerOneIsProven) {
  api::RetentionSpec retention;
  retention.keep_last = 2;
  std::vector<Backup> backups = Days(4);
  backups[0].verification = backups[1].verification = Verification::kDamaged;
  EXPECT_THAT(Of(retention, backups), IsEmpty()) << "the two good ones are all there is";
  backups.push_back({"new", 2000, kNow + std::chrono::hours(24), 0, Verification::kRestored});
  EXPECT_THAT(Of(retention, backups), ElementsAre("d3", "d1")) << "a good d0 would stay too";
}

// The store may only have refused to give the backup to quoratectl 0.2.0.
TEST(RetentionTest, ADamagedBackupStaysAsLongAsARuleWouldKeepAGoodOne) {
  api::RetentionSpec retention;
  retention.daily = 3;
  std::vector<Backup> backups = Days(5);
  backups[0].verification = Verification::kRestored;
  backups[2].verification = backups[4].verification = Verification::kDamaged;
  EXPECT_THAT(Of(retention, backups), ElementsAre("d4"));
}

api::EtcdCluster AvailableCluster() {
  api::EtcdCluster cluster;
  cluster.meta.uid = "u";
  cluster.status.conditions = {{"Available", api::ConditionStatus::kTrue, 0, {}, "Test", ""}};
  return cluster;
}

api::EtcdBackup GoodRun(const char* name, const char* cluster_id, std::int64_t revision, int hour) {
  api::EtcdBackup run;
  run.meta.name = name;
  run.spec.deletion_policy = api::Reclaim::kDelete;
  run.status.phase = api::BackupPhase::kCompleted;
  run.status.cluster_uid = "u";
  run.status.cluster_id = cluster_id;
  run.status.revision = revision;
  run.status.completion_time = kNow + std::chrono::hours(hour);
  return run;
}

// The quorum was lost, and with it the revisions 31 to 41. Retention deleted each new backup,
// because the lost revisions seemed to be newer.
TEST(RetentionTest, BackupsFromBeforeARecoveryAreOlder) {
  api::EtcdCluster cluster = AvailableCluster();
  const std::vector<api::EtcdBackup> runs = {GoodRun("lost-1", "cafe", 40, 1),
                                             GoodRun("lost-2", "cafe", 41, 2),
                                             GoodRun("now", "cafe", 31, 4)};
  api::EtcdBackupSchedule schedule;
  schedule.spec.retention.keep_last = 1;
  cluster.meta.annotations["quorate.dev/recovered-at"] =
      api::FormatTime(kNow + std::chrono::hours(3));
  const auto surplus = Surplus(schedule, cluster, runs, schedule::TimeZone::Utc(), kNow);
  ASSERT_EQ(surplus.size(), 2U);
  EXPECT_EQ(surplus[0].name, "lost-1");
  EXPECT_EQ(surplus[1].name, "lost-2");
}

// The cluster returned to an earlier state, which began above all revisions, and then went back.
TEST(RetentionTest, WhatWasGivenUpGoesBeforeWhatTheClusterHasNow) {
  api::EtcdCluster cluster = AvailableCluster();
  cluster.meta.annotations["quorate.dev/incarnation"] =
      R"({"restore": "undo", "past": ["beef"], "restores": ["back", "undo"]})";
  const std::vector<api::EtcdBackup> runs = {
      GoodRun("before", "cafe", 40, 1), GoodRun("given-up-1", "beef", 1'000'000'040, 2),
      GoodRun("given-up-2", "beef", 1'000'000'041, 3), GoodRun("now", "cafe", 41, 4)};
  api::EtcdBackupSchedule schedule;
  schedule.spec.retention.keep_last = 2;
  const auto surplus = Surplus(schedule, cluster, runs, schedule::TimeZone::Utc(), kNow);
  ASSERT_EQ(surplus.size(), 2u);
  EXPECT_EQ(surplus[0].name, "given-up-1");
  EXPECT_EQ(surplus[1].name, "given-up-2");
}

api::EtcdBackup CopiedRun(const char* name, int hour, api::BackupPhase copy) {
  api::EtcdBackup run = GoodRun(name, "cafe", 40 + hour, hour);
  run.spec.copy_store_ref = api::LocalRef{"far"};
  run.status.copy = api::CopyStatus{copy, 1, {}, "", ""};
  return run;
}

std::vector<std::string> NamesOfSurplus(std::int32_t keep_last,
                                        const std::vector<api::EtcdBackup>& runs) {
  api::EtcdBackupSchedule schedule;
  schedule.spec.retention.keep_last = keep_last;
  std::vector<std::string> names;
  for (const ExpiredRun& one :
       Surplus(schedule, AvailableCluster(), runs, schedule::TimeZone::Utc(), kNow)) {
    names.push_back(one.name);
  }
  return names;
}

// The deletion of an EtcdBackup empties both stores. With keepLast 1 the old backup went as soon as
// the new one was in the first store, and the second store had none.
TEST(RetentionTest, NothingLeavesTheSecondStoreBeforeItsSuccessorIsThere) {
  using api::BackupPhase;
  const api::EtcdBackup old = CopiedRun("old", 1, BackupPhase::kCompleted);
  EXPECT_THAT(NamesOfSurplus(1, {old, CopiedRun("new", 2, BackupPhase::kRunning)}), IsEmpty());
  EXPECT_THAT(NamesOfSurplus(1, {old, CopiedRun("new", 2, BackupPhase::kFailed)}), IsEmpty());
  EXPECT_THAT(NamesOfSurplus(1, {old, CopiedRun("new", 2, BackupPhase::kCompleted)}),
              ElementsAre("old"));
}

TEST(RetentionTest, WhileTheSecondStoreIsGoneTheFirstDoesNotFillUp) {
  using api::BackupPhase;
  const std::vector<api::EtcdBackup> runs = {
      CopiedRun("c1", 1, BackupPhase::kCompleted), CopiedRun("c2", 2, BackupPhase::kCompleted),
      CopiedRun("c3", 3, BackupPhase::kCompleted), CopiedRun("p4", 4, BackupPhase::kPending),
      CopiedRun("p5", 5, BackupPhase::kPending),   CopiedRun("p6", 6, BackupPhase::kPending)};
  EXPECT_THAT(NamesOfSurplus(2, runs), ElementsAre("c1", "p4"));
}

TEST(RetentionTest, FailedRunsBeyondTheLimitGo) {
  EXPECT_THAT(ExpiredFailures(Days(4), 3), ElementsAre("d3"));
  EXPECT_THAT(ExpiredFailures(Days(2), 3), IsEmpty());
  EXPECT_THAT(ExpiredFailures(Days(2), 0), ElementsAre("d1", "d0"));
}

}  // namespace
}  // namespace quorate::op::backup_plan
