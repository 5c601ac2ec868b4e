#include "operator/backup_plan/scheduled_runs.h"

#include <gtest/gtest.h>

#include <set>

#include "tests/operator/backup_plan/zones.h"

namespace quorate::op::backup_plan {
namespace {

using api::VerifyMode;
using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

api::EtcdCluster Cluster(const std::string& name) {
  api::EtcdCluster cluster;
  cluster.meta.name = name;
  cluster.meta.uid = "uid-of-" + name;
  cluster.meta.created = At("2026-11-01T00:00:00Z");
  return cluster;
}

// Hourly, for every cluster.
api::EtcdBackupSchedule Fleet(api::Duration jitter = {}) {
  api::EtcdBackupSchedule schedule;
  schedule.meta.name = "nightly";
  schedule.meta.created = At("2026-11-21T00:30:00Z");
  schedule.spec.cluster_selector.emplace();
  schedule.spec.schedule = "0 * * * *";
  schedule.spec.jitter = jitter;
  return schedule;
}

std::optional<Time> StartOf(const api::EtcdBackupSchedule& schedule,
                            const api::EtcdCluster& cluster, const Runs& runs, Time now) {
  const auto decision = DecideForCluster(schedule, schedule::TimeZone::Utc(), cluster, runs, now);
  EXPECT_TRUE(decision.ok());
  return decision.ok() ? decision->start : std::nullopt;
}

TEST(ScheduledRunsTest, ASelectorRequiresAllItsLabelsAndAnEmptyOneMatchesEveryCluster) {
  api::BackupScheduleSpec spec;
  spec.cluster_ref.name = "a";
  EXPECT_TRUE(Selects(spec, Cluster("a")));
  EXPECT_FALSE(Selects(spec, Cluster("b")));
  spec.cluster_ref.name.clear();
  spec.cluster_selector.emplace();
  EXPECT_TRUE(Selects(spec, Cluster("b")));
  spec.cluster_selector->match_labels = {{"tier", "gold"}, {"team", "x"}};
  api::EtcdCluster labelled = Cluster("c");
  labelled.meta.labels = {{"tier", "gold"}, {"other", "y"}};
  EXPECT_FALSE(Selects(spec, labelled));
  labelled.meta.labels["team"] = "x";
  EXPECT_TRUE(Selects(spec, labelled));
}

TEST(ScheduledRunsTest, DelaysAreFixedWithinTheJitterAndSpread) {
  EXPECT_EQ(JitterOf(minutes(0), "a"), seconds(0));
  EXPECT_EQ(JitterOf(minutes(30), "a"), JitterOf(minutes(30), "a"));
  std::multiset<seconds> delays;
  for (int i = 0; i < 1000; ++i) delays.insert(JitterOf(minutes(30), "u" + std::to_string(i)));
  EXPECT_LT(*delays.rbegin(), minutes(30));
  for (const seconds delay : delays) EXPECT_LE(delays.count(delay), 6U) << delay.count();
}

// Each cluster's own runs are its record: a run for another cluster says nothing about this one.
TEST(ScheduledRunsTest, EachClusterGetsOneRunAfterItsOwnDelay) {
  api::EtcdBackupSchedule schedule = Fleet(minutes(20));
  const Time due = At("2026-11-21T01:00:00Z");
  for (const char* name : {"a", "b", "c", "d"}) {
    const api::EtcdCluster cluster = Cluster(name);
    const Time begin = due + JitterOf(minutes(20), cluster.meta.uid);
    schedule.status.last_schedule_time = due;  // of some other cluster
    EXPECT_EQ(StartOf(schedule, cluster, {}, begin - seconds(1)), std::nullopt) << name;
    ASSERT_EQ(StartOf(schedule, cluster, {}, begin), due) << name;
    const Runs runs = {MakeRun(schedule, cluster, {}, due)};
    EXPECT_EQ(StartOf(schedule, cluster, runs, begin + seconds(5)), std::nullopt) << name;
    const auto next =
        DecideForCluster(schedule, schedule::TimeZone::Utc(), cluster, runs, begin + seconds(5));
    ASSERT_TRUE(next.ok());
    EXPECT_EQ(next->next, begin + hours(1)) << name;
  }
}

TEST(ScheduledRunsTest, AClusterCreatedLaterWaitsForTheNextScheduledTime) {
  api::EtcdBackupSchedule schedule = Fleet();
  schedule.status.last_schedule_time = At("2026-11-21T01:00:00Z");
  api::EtcdCluster fresh = Cluster("fresh");
  fresh.meta.created = At("2026-11-21T01:03:00Z");
  EXPECT_EQ(StartOf(schedule, fresh, {}, At("2026-11-21T01:04:00Z")), std::nullopt);
  EXPECT_EQ(StartOf(schedule, fresh, {}, At("2026-11-21T02:00:00Z")), At("2026-11-21T02:00:00Z"));
}

TEST(ScheduledRunsTest, NamesAreUniqueShortAndAsBeforeForASingleCluster) {
  api::EtcdBackupSchedule schedule = Fleet();
  schedule.meta.name = std::string(32, 'a') + ".bcdefgh";
  const Time due = At("2026-11-21T03:00:00Z");
  std::set<std::string> names;
  for (int i = 0; i < 1000; ++i) {
    const api::EtcdBackup run = MakeRun(schedule, Cluster("c" + std::to_string(i)), {}, due);
    EXPECT_LE(run.meta.name.size(), 57U);
    EXPECT_EQ(run.meta.name.find(".-"), std::string::npos) << run.meta.name;
    names.insert(run.meta.name);
  }
  EXPECT_EQ(names.size(), 1000U);
  schedule.meta.name.back() = 'x';
  EXPECT_FALSE(names.contains(MakeRun(schedule, Cluster("c1"), {}, due).meta.name))
      << "another schedule whose name begins alike";
  schedule.spec.cluster_selector.reset();
  schedule.spec.cluster_ref.name = "a";
  schedule.meta.name = "nightly";
  EXPECT_EQ(MakeRun(schedule, Cluster("a"), {}, due).meta.name, "nightly-20261121030000");
}

api::EtcdBackup Completed(int hour, VerifyMode mode, std::optional<api::VerificationPhase> proof) {
  api::EtcdBackup run;
  run.status.phase = api::BackupPhase::kCompleted;
  run.status.completion_time = At("2026-11-21T00:00:00Z") + hours(hour);
  run.spec.verify = mode;
  if (proof) run.status.verification = api::VerificationStatus{*proof, mode, 1, {}, "", "", ""};
  return run;
}

TEST(ScheduledRunsTest, TheFirstGoodRunIsVerifiedThenEveryNthAndOneAfterAFailure) {
  const api::VerificationSpec third{VerifyMode::kRestore, 3};
  EXPECT_EQ(NextVerifyMode(std::nullopt, {}), VerifyMode::kNone);
  Runs runs;
  std::string verified;
  for (int hour = 0; hour < 8; ++hour) {
    const VerifyMode mode = NextVerifyMode(third, runs);
    const bool asked = mode != VerifyMode::kNone;
    verified += asked ? 'x' : '.';
    runs.push_back(Completed(
        hour, mode, asked ? std::optional(api::VerificationPhase::kPassed) : std::nullopt));
  }
  EXPECT_EQ(verified, "x..x..x.");
  runs.push_back(Completed(9, VerifyMode::kRestore, api::VerificationPhase::kFailed));
  EXPECT_EQ(NextVerifyMode(third, runs), VerifyMode::kRestore);
  api::EtcdBackup failed = Completed(10, VerifyMode::kRestore, std::nullopt);
  failed.status.phase = api::BackupPhase::kFailed;
  EXPECT_EQ(NextVerifyMode(third, {failed}), VerifyMode::kRestore) << "there is no good one yet";
}

}  // namespace
}  // namespace quorate::op::backup_plan
