// EtcdBackupSchedule: runs are started, and old ones are deleted.
#include <map>

#include "operator/controllers/backup/needed_backups.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

class ScheduleTest : public BackupTest {
 protected:
  void PutSchedule(const Json& changes = Json::object()) {
    Json schedule = Make(resources::kEtcdBackupSchedules, "n");
    schedule["spec"] = {{"clusterRef", {{"name", "a"}}},
                        {"storeRef", {{"name", "s"}}},
                        {"schedule", "*/10 * * * *"},
                        {"retention", {{"keepLast", 2}}}};
    schedule["spec"].update(changes);
    api_.Put(resources::kEtcdBackupSchedules, schedule);
  }
  std::string Of(const std::string& field) {
    return kube::Text(api_.Peek(resources::kEtcdBackupSchedules, {"default", "n"}),
                      "/status/" + field);
  }
  // Ten minutes pass, the schedule is reconciled, and the runs that it started are completed.
  void TenMinutes(bool well = true) {
    clock_.Advance(std::chrono::minutes(10));
    Run(schedules_, "n");
    for (const std::string& name : Names(resources::kEtcdBackups)) {
      if (Phase(name) == "Completed" || Phase(name) == "Failed") continue;
      Run(backups_, name);
      EndPod(name + "-1", well, well ? DoneAt("default/a/u/" + name) : "{}");
      Run(backups_, name);
    }
    Run(schedules_, "n");
  }
  // The report of a backup pod that has stored its backup at this location.
  static std::string DoneAt(const std::string& location) {
    Json done = Json::parse(kDone);
    done["location"] = location;
    return done.dump();
  }
  // The stored objects of deleted backups are removed.
  void Purge() {
    for (const std::string& name : Names(resources::kEtcdBackups)) {
      if (!kube::IsDeleting(Backup(name))) continue;
      Run(backups_, name);
      EndPod(name + "-delete", true, "{}");
      Run(backups_, name);
    }
    api_.CollectGarbage();
  }
};

TEST_F(ScheduleTest, RunsStartAndOldOnesAreDeleted) {
  PutSchedule();
  Run(schedules_, "n");
  EXPECT_TRUE(Names(resources::kEtcdBackups).empty()) << "nothing is due yet";
  EXPECT_NE(Of("nextScheduleTime"), "");
  for (int i = 0; i < 4; ++i) {
    TenMinutes();
    Purge();
  }
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 2U);
  EXPECT_NE(Of("lastSuccessfulTime"), "");
  EXPECT_EQ(Of("conditions/0/status"), "True");
}

TEST_F(ScheduleTest, NothingIsDeletedWhileTheClusterIsNotAvailable) {
  PutSchedule({{"retention", {{"keepLast", 4}}}});
  Run(schedules_, "n");
  for (int i = 0; i < 4; ++i) TenMinutes();
  SetClusterAvailable(false);
  api_.Mutate(resources::kEtcdBackupSchedules, {"default", "n"},
              [](Json& object) { object["spec"]["retention"]["keepLast"] = 2; });
  Run(schedules_, "n");
  Purge();
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 4U);
  SetClusterAvailable(true);
  Run(schedules_, "n");
  Purge();
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 2U);
}

// The restore of the new cluster would find nothing, or half of it.
TEST_F(ScheduleTest, ABackupThatIsBeingRestoredStays) {
  PutSchedule();
  Run(schedules_, "n");
  TenMinutes();
  const std::string first = Names(resources::kEtcdBackups).at(0);
  Json other = Make(resources::kEtcdClusters, "b");
  other["spec"] = {{"replicas", 1},
                   {"version", "3.6.0"},
                   {"bootstrap", {{"restore", {{"backupRef", {{"name", first}}}}}}}};
  api_.Put(resources::kEtcdClusters, other);
  Json back = Make(resources::kEtcdRestores, "r");
  back["spec"] = {{"clusterRef", {{"name", "a"}}},
                  {"source", {{"storeRef", {{"name", "s"}}}, {"path", "default/a/u/latest"}}}};
  for (int i = 0; i < 3; ++i) {
    TenMinutes();
    Purge();
  }
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 3U);
  EXPECT_FALSE(kube::IsDeleting(Backup(first)));
  api_.Put(resources::kEtcdRestores, back);
  api_.Mutate(resources::kEtcdClusters, {"default", "b"}, [](Json& object) {
    object["status"] = {{"clusterID", "b"}};
  });
  TenMinutes();
  Purge();
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 4U) << "the folder may be read";
  api_.Remove(resources::kEtcdRestores, {"default", "r"});
  TenMinutes();
  Purge();
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 2U);
}

// Retention removed the copy from the second store while it was being restored.
TEST_F(ScheduleTest, ABackupStaysWhileItsCopyIsRestored) {
  Json back = Make(resources::kEtcdRestores, "r");
  back["spec"] = {{"clusterRef", {{"name", "a"}}},
                  {"source", {{"storeRef", {{"name", "far"}}}, {"path", "default/a/u/1"}}}};
  api_.Put(resources::kEtcdRestores, back);
  api::EtcdBackup backup;
  backup.spec.store_ref.name = "s";
  backup.status.location = "default/a/u/1";
  const auto needed = backup::NeededBackups::Read(client_, "default");
  ASSERT_TRUE(needed.ok()) << needed.error().message;
  EXPECT_FALSE(needed->Has(backup));
  backup.spec.copy_store_ref = api::LocalRef{"far"};
  EXPECT_TRUE(needed->Has(backup));
}

TEST_F(ScheduleTest, TheSourceOfATimelineStaysUntilThatHasItsOwnBackup) {
  api::EtcdBackup source;
  source.spec.store_ref.name = "s";
  source.status.location = "default/a/u/1";
  for (const bool has_backup : {false, true}) {
    api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [&](Json& object) {
      object["spec"]["archive"]["storeRef"]["name"] = "s";
      object["metadata"]["annotations"]["quorate.dev/timelines"] =
          R"([{"id":"t","start":"2026-01-02T00:00:00Z","source":"default/a/u/1"}])";
      object["status"]["backup"]["lastSuccessfulTime"] =
          has_backup ? "2026-01-03T00:00:00Z" : "2026-01-01T00:00:00Z";
    });
    EXPECT_EQ(backup::NeededBackups::Read(client_, "default")->Has(source), !has_backup);
  }
}

// Every run for a hibernated cluster used to fail, which made the schedule and the cluster
// unhealthy.
TEST_F(ScheduleTest, AHibernatedClusterGetsNoRunsAndTheScheduleSaysSo) {
  PutSchedule();
  Run(schedules_, "n");
  TenMinutes();
  const auto scale = [this](int replicas) {
    api_.Mutate(resources::kEtcdClusters, {"default", "a"},
                [&](Json& object) { object["spec"]["replicas"] = replicas; });
  };
  scale(0);
  for (int i = 0; i < 3; ++i) TenMinutes();
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 1U);
  EXPECT_EQ(Of("conditions/0/status") + " " + Of("conditions/0/reason"), "True ClusterSleeps");
  EXPECT_EQ(Of("conditions/0/message"),
            "no runs while EtcdCluster a is hibernated (spec.replicas is 0); they resume when it "
            "is scaled up");
  scale(3);
  TenMinutes();
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 2U);
  EXPECT_EQ(Of("conditions/0/reason"), "LastRunCompleted");
  EXPECT_EQ(NotesOf("RunsMissed"), "");
}

TEST_F(ScheduleTest, AClusterThatIsGoneIsNamed) {
  PutSchedule();
  api_.Remove(resources::kEtcdClusters, {"default", "a"});
  Run(schedules_, "n");
  clock_.Advance(std::chrono::minutes(10));
  Run(schedules_, "n");
  EXPECT_TRUE(Names(resources::kEtcdBackups).empty());
  EXPECT_EQ(Of("conditions/0/reason"), "ClusterMissing");
}

TEST_F(ScheduleTest, AFailedRunIsReportedUntilTheNextOneSucceeds) {
  PutSchedule({{"retries", 0}});
  Run(schedules_, "n");
  TenMinutes(false);
  EXPECT_EQ(Of("conditions/0/status"), "False");
  TenMinutes(true);
  EXPECT_EQ(Of("conditions/0/status"), "True");
}

// A quota rejected every pod, and the schedule used to stay healthy until spec.deadline had passed.
TEST_F(ScheduleTest, ARunThatCannotStartIsReportedAtOnce) {
  PutSchedule();
  Run(schedules_, "n");
  TenMinutes();
  ASSERT_EQ(Of("conditions/0/status"), "True");
  clock_.Advance(std::chrono::minutes(10));
  Run(schedules_, "n");
  const std::string run = Names(resources::kEtcdBackups).back();
  RefusePods(true);
  Run(backups_, run);
  Run(schedules_, "n");
  EXPECT_EQ(Of("conditions/0/status") + " " + Of("conditions/0/reason"), "False RunWaits");
  EXPECT_NE(Of("conditions/0/message").find("the API server rejected the backup pod"),
            std::string::npos);
  RefusePods(false);
  Run(backups_, run);
  Run(schedules_, "n");
  EXPECT_EQ(Of("conditions/0/status"), "True");
}

TEST_F(ScheduleTest, MissedRunsAreCounted) {
  PutSchedule();
  Run(schedules_, "n");
  clock_.Advance(std::chrono::minutes(20));
  Run(schedules_, "n");
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 1U);
  EXPECT_EQ(NotesOf("RunsMissed"), "1 run was missed\n");
}

TEST_F(ScheduleTest, ACrashAfterStartingARunDoesNotStartItTwice) {
  PutSchedule();
  Run(schedules_, "n");
  clock_.Advance(std::chrono::minutes(10));
  api_.StopAfterWrites(1);
  EXPECT_FALSE(schedules_.Reconcile({"default", "n"}).ok());
  api_.Resume();
  Run(schedules_, "n");
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 1U);
  EXPECT_EQ(kube::Number(api_.Peek(resources::kEtcdBackupSchedules, {"default", "n"}),
                         "/status/missedRuns"),
            0);
}

TEST_F(ScheduleTest, ASuspendedScheduleStartsNothing) {
  PutSchedule({{"suspend", true}});
  Run(schedules_, "n");
  clock_.Advance(std::chrono::minutes(30));
  Run(schedules_, "n");
  EXPECT_TRUE(Names(resources::kEtcdBackups).empty());
}

TEST_F(ScheduleTest, EveryNthRunIsVerifiedAndAFailureIsReported) {
  PutSchedule({{"verification", {{"every", 3}}}, {"retention", {{"keepLast", 1}}}});
  Run(schedules_, "n");
  const auto finish_verification = [this](bool well) {
    for (const std::string& pod : Names(resources::kPods)) {
      EndPod(pod, well, well ? kDone : R"({"reason":"BackupDamaged","message":"bad"})");
      Run(backups_, pod.substr(0, pod.find("-verify")));
    }
    Run(schedules_, "n");
  };
  for (int i = 0; i < 3; ++i) {
    TenMinutes();
    EXPECT_EQ(Names(resources::kPods).size(), i == 0 ? 1U : 0U) << i;
    finish_verification(true);
    Purge();
  }
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 3U) << "all since the verified one stay";
  TenMinutes();
  finish_verification(false);
  clock_.Advance(std::chrono::minutes(1));
  Run(backups_, Names(resources::kEtcdBackups).back());
  finish_verification(false);
  EXPECT_EQ(Of("conditions/0/status") + " " + Of("conditions/0/reason"),
            "False VerificationFailed");
  EXPECT_EQ(Names(resources::kEtcdBackups).size(), 4U) << "the verified one is needed now";
}

// One schedule for a whole fleet: a run for each cluster, and retention for each on its own.
TEST_F(ScheduleTest, ASelectorMakesBackupsOfEveryClusterItFinds) {
  for (const char* name : {"b", "c"}) {
    Json cluster = api_.Peek(resources::kEtcdClusters, {"default", "a"});
    cluster["metadata"] = {{"name", name}, {"namespace", "default"}};
    if (*name == 'b') cluster["metadata"]["labels"] = {{"backup", "yes"}};
    const Json status = cluster["status"];
    api_.Put(resources::kEtcdClusters, cluster);
    api_.Mutate(resources::kEtcdClusters, {"default", name},
                [&](Json& object) { object["status"] = status; });
  }
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& object) {
    object["metadata"]["labels"] = {{"backup", "yes"}};
  });
  PutSchedule({{"clusterRef", nullptr},
               {"clusterSelector", {{"matchLabels", {{"backup", "yes"}}}}},
               {"retention", {{"keepLast", 2}}}});
  Run(schedules_, "n");
  std::map<std::string, int> of_cluster;
  for (int i = 0; i < 4; ++i) {
    TenMinutes();
    Purge();
  }
  for (const Json& backup : api_.All(resources::kEtcdBackups, "default")) {
    ++of_cluster[kube::Text(backup, "/spec/clusterRef/name")];
  }
  EXPECT_EQ(of_cluster, (std::map<std::string, int>{{"a", 2}, {"b", 2}}));
  EXPECT_EQ(Of("conditions/0/message"), "the last runs of 2 of 2 clusters completed");
  EXPECT_EQ(NotesOf("RunsMissed"), "");
}

TEST_F(ScheduleTest, ASelectorThatFindsNothingSaysSo) {
  PutSchedule({{"clusterRef", nullptr}, {"clusterSelector", {{"matchLabels", {{"no", "such"}}}}}});
  Run(schedules_, "n");
  EXPECT_EQ(Of("conditions/0/reason"), "NoClusters");
}

TEST_F(ScheduleTest, MistakesAreConditionsThatSayWhatToDo) {
  PutSchedule({{"schedule", "61 * * * *"}});
  Run(schedules_, "n");
  EXPECT_EQ(Of("conditions/0/status"), "False");
  EXPECT_NE(Of("conditions/0/message"), "");
  EXPECT_EQ(NotesOf("InvalidSchedule"), Of("conditions/0/message") + "\n");
  api_.Mutate(resources::kEtcdBackupSchedules, {"default", "n"}, [](Json& object) {
    object["spec"]["schedule"] = "@daily";
    object["spec"]["timeZone"] = "Mars/Olympus";
  });
  Run(schedules_, "n");
  EXPECT_EQ(Of("conditions/0/reason"), "InvalidTimeZone");
  api_.Mutate(resources::kEtcdBackupSchedules, {"default", "n"}, [](Json& object) {
    object["spec"]["schedule"] = "0 3 31 2 *";
    object["spec"]["timeZone"] = "UTC";
  });
  Run(schedules_, "n");
  EXPECT_EQ(Of("conditions/0/reason"), "NeverDue");
}

TEST_F(ScheduleTest, ARecreatedRunIsNotReplacedAsIfItWereActive) {
  PutSchedule({{"concurrencyPolicy", "Replace"}});
  Run(schedules_, "n");
  TenMinutes();
  const std::string name = Names(resources::kEtcdBackups).at(0);
  api_.Mutate(resources::kEtcdBackups, {"default", name}, [](Json& run) { run.erase("status"); });
  clock_.Advance(std::chrono::minutes(10));
  Run(schedules_, "n");
  ASSERT_EQ(Names(resources::kEtcdBackups).size(), 2U);
  EXPECT_FALSE(kube::IsDeleting(Backup(name)));
  Run(backups_, name);
  EXPECT_EQ(Phase(name), "Completed");
}

}  // namespace
}  // namespace quorate::op::controllers
