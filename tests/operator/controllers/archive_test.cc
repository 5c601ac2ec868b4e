// spec.archive: the pod that archives a cluster, and how the cluster's status reports it.
#include <gmock/gmock.h>

#include "operator/controllers/backup/archive_controller.h"
#include "operator/controllers/backup/archive_pod.h"
#include "operator/controllers/backup/archive_summary.h"
#include "operator/controllers/backup/backup_summary.h"
#include "operator/controllers/backup/base_backup_controller.h"
#include "operator/model/timeline.h"
#include "tests/operator/api/history_edits.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

using std::chrono::minutes;

class ArchivePodTest : public BackupTest {
 protected:
  void SetUp() override {
    BackupTest::SetUp();
    SetArchive("10s");
  }
  void SetArchive(const std::string& interval) {
    api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [&](Json& object) {
      object["spec"]["archive"] = {{"storeRef", {{"name", "s"}}}, {"interval", interval}};
    });
  }
  void RunPod() {
    api_.Mutate(resources::kPods, {"default", "a-archive"}, [](Json& pod) {
      pod["status"] = {{"phase", "Running"}, {"podIP", "10.0.0.7"}};
    });
  }
  void Reconcile() {
    const auto result = archives_.Reconcile({"default", "a"});
    ASSERT_TRUE(result.ok()) << result.error().message;
  }
  Json Pod() { return api_.Peek(resources::kPods, {"default", "a-archive"}); }
  backup::ArchiveSummary Summary(const std::vector<api::EtcdBackup>& backups) {
    Json pod = Pod();
    if (!pod.is_null()) archives_.reports().ApplyNewest(pod);
    const auto cluster =
        api::FromJson<api::EtcdCluster>(api_.Peek(resources::kEtcdClusters, {"default", "a"}));
    const auto now = std::chrono::floor<std::chrono::seconds>(clock_.WallNow());
    return backup::SummarizeArchive(*cluster, pod.is_null() ? nullptr : &pod, backups, now);
  }
  // What BackupHealthy is made from, for a cluster without backups.
  status::BackupSummary Health() {
    backup::ArchiveSummary archive = Summary({});
    archive.blocker = archives_.reports().BlockerOf(
        *api::FromJson<api::EtcdCluster>(api_.Peek(resources::kEtcdClusters, {"default", "a"})));
    status::BackupSummary backups;
    backup::AddArchive(archive, backups);
    return backups;
  }
  api::EtcdBackup Full(std::int64_t revision) {
    api::EtcdBackup backup;
    backup.meta.name = "b" + std::to_string(revision);
    backup.spec.store_ref.name = "s";
    backup.status.phase = api::BackupPhase::kCompleted;
    backup.status.cluster_uid = cluster_uid_;
    backup.status.revision = revision;
    backup.status.completion_time = api::ParseTime("2023-11-14T00:00:00Z");
    return backup;
  }
  void Answer(std::int64_t first_revision, minutes lag, const std::string& problem = "") {
    report_ = Json{
        {"clusterId", "cafe"},
        {"revision", 99},
        {"firstRevision", first_revision},
        {"completeUntil", kube::FormatTime(clock_.WallNow() - lag)},
        {"problem",
         problem}}.dump();
    clock_.Advance(minutes(2));
    Reconcile();
  }

  // Reports an archiver that keeps up, with `changes` applied to its report.
  void Report(const Json& changes) {
    Json answer = {{"clusterId", "abc"},
                   {"revision", 99},
                   {"firstRevision", 5},
                   {"completeUntil", kube::FormatTime(clock_.WallNow())}};
    answer.update(changes);
    report_ = answer.dump();
    clock_.Advance(minutes(2));
    Reconcile();
  }

  void StartAfterRestore() {
    api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [&](Json& object) {
      api::EtcdCluster forked;
      model::Fork(forked, "Undo", std::chrono::floor<std::chrono::seconds>(clock_.WallNow()));
      object["metadata"]["annotations"].update(Json(forked.meta.annotations));
    });
    Reconcile();
    RunPod();
  }

  std::string report_;
  int polls_ = 0;
  backup::ArchiveController archives_{
      Context{client_, client_, clock_, events_, "registry/quorate"},
      [this](const std::string& address) {
        EXPECT_EQ(address, "10.0.0.7");
        ++polls_;
        return report_;
      }};
};

TEST_F(ArchivePodTest, AClusterHasOnePodWhileItWantsAnArchive) {
  Reconcile();
  Reconcile();
  const std::string command = CommandOf("a-archive");
  for (const char* word : {"\"archive\"", "--store=s3://bucket/p", "--interval=10s",
                           "--keep-for=720h0m0s", "--listen=:2381", "--cluster-name=a"}) {
    EXPECT_NE(command.find(word), std::string::npos) << word << " in " << command;
  }
  EXPECT_EQ(kube::ControllerUid(Pod()), cluster_uid_);
  EXPECT_EQ(kube::Annotation(Pod(), "cluster-autoscaler.kubernetes.io/safe-to-evict"), "true");
  api_.Mutate(resources::kEtcdClusters, {"default", "a"},
              [](Json& object) { object["spec"].erase("archive"); });
  Reconcile();
  EXPECT_TRUE(Pod().is_null());
}

// Only the pod knows where the archive ends, and a lost cluster is restored to that point.
TEST_F(ArchivePodTest, ThePodStaysWhenAllMembersAreLost) {
  Reconcile();
  const std::string before = kube::Uid(Pod());
  RunPod();
  api_.Mutate(resources::kEtcdClusters, {"default", "a"},
              [](Json& object) { object["status"]["plan"]["operation"] = "Bootstrap"; });
  Reconcile();
  EXPECT_EQ(kube::Uid(Pod()), before);
}

TEST_F(ArchivePodTest, ThePodIsRecreatedWhenItExitsOrItsSettingsChange) {
  Reconcile();
  const std::string first = kube::Uid(Pod());
  EndPod("a-archive", false, "DeadlineExceeded");
  clock_.Advance(minutes(1));
  Reconcile();
  Reconcile();
  const std::string second = kube::Uid(Pod());
  EXPECT_NE(second, first);
  RunPod();
  Reconcile();
  EXPECT_EQ(kube::Uid(Pod()), second);
  SetArchive("20s");
  Reconcile();
  Reconcile();
  EXPECT_NE(CommandOf("a-archive").find("--interval=20s"), std::string::npos);
}

TEST_F(ArchivePodTest, AMissingStoreIsReportedInAnEvent) {
  api_.Remove(resources::kEtcdBackupStores, {"default", "s"});
  Reconcile();
  EXPECT_TRUE(Pod().is_null());
  EXPECT_EQ(NotesOf("ArchiveBlocked"), "EtcdBackupStore s does not exist; create it\n");
}

// BackupHealthy stayed Unknown, and only an event named the store.
TEST_F(ArchivePodTest, AMissingStoreMakesBackupsUnhealthyUntilItExists) {
  const auto use_store = [&](const char* name) {
    api_.Mutate(resources::kEtcdClusters, {"default", "a"},
                [&](Json& object) { object["spec"]["archive"]["storeRef"]["name"] = name; });
    Reconcile();
    return Health();
  };
  const status::BackupSummary blocked = use_store("ofsite");
  EXPECT_EQ(blocked.reason, "ArchiveBlocked");
  EXPECT_EQ(blocked.problem,
            "spec.archive cannot be applied: EtcdBackupStore ofsite does not exist; create it");
  EXPECT_EQ(use_store("s").problem, "");
}

TEST_F(ArchivePodTest, AMissingSecretMakesBackupsUnhealthy) {
  api_.Remove(resources::kSecrets, {"default", "keys"});
  Reconcile();
  EXPECT_NE(Health().problem.find("Secret keys does not exist"), std::string::npos);
}

TEST_F(ArchivePodTest, ABlockerIsStillReportedJustAfterARestartOfTheOperator) {
  api::EtcdCluster cluster;
  api::Condition& condition = cluster.status.conditions.emplace_back();
  condition.type = "BackupHealthy";
  condition.reason = "ArchiveBlocked";
  condition.message = "no store";
  EXPECT_EQ(archives_.reports().BlockerOf(cluster), "no store");
}

// Without any backup, the condition never showed a problem of the archiver.
TEST_F(ArchivePodTest, AnArchiveThatNeverStartsIsReportedAfterFiveMinutes) {
  Reconcile();
  RunPod();
  Report({{"completeUntil", nullptr}, {"problem", "no such bucket"}});
  EXPECT_EQ(Health().problem, "");
  clock_.Advance(minutes(4));
  EXPECT_EQ(Health().problem, "the archiver cannot store new revisions: no such bucket");
}

// BackupHealthy was False between the first backup and the archiver's next report.
TEST_F(ArchivePodTest, ANewArchiveHasFiveMinutesToNoticeItsFirstBackup) {
  const auto health = [&] {
    status::BackupSummary backups;
    backups.last.last_successful_name = "b20";
    backup::AddArchive(Summary({Full(20)}), backups);
    return backups.problem;
  };
  Reconcile();
  RunPod();
  Report({{"needsBaseBackup", true}});
  EXPECT_EQ(health(), "");
  clock_.Advance(minutes(4));
  EXPECT_NE(health(), "");
}

TEST_F(ArchivePodTest, TheStatusTellsAnArchiveThatKeepsUpFromAStalledOne) {
  const auto last = [&](bool damaged) {
    status::BackupSummary backups;
    backups.archive_damaged = damaged;
    backup::AddArchive(Summary({Full(20)}), backups);
    return backups.last;
  };
  Reconcile();
  RunPod();
  Report(Json::object());
  EXPECT_TRUE(last(false).archive_current);
  EXPECT_EQ(last(false).newest_restorable_time, last(false).latest_recoverable_time);
  EXPECT_FALSE(last(true).latest_recoverable_time || last(true).newest_restorable_time);
  clock_.Advance(minutes(1));
  EXPECT_FALSE(last(false).archive_current);
}

TEST_F(ArchivePodTest, ItsReportIsPolledAtIntervalsAndKeptOnThePod) {
  Reconcile();
  RunPod();
  Answer(5, minutes(0));
  Reconcile();
  Reconcile();
  EXPECT_EQ(polls_, 1);
  const backup::ArchiveSummary summary = Summary({Full(3), Full(4), Full(20)});
  EXPECT_EQ(summary.problem, "");
  EXPECT_EQ(summary.revision, 99);
  EXPECT_EQ(summary.first, Full(4).status.completion_time);
  EXPECT_TRUE(summary.latest.has_value());
}

// The status showed the first recovery window two minutes after the base backup.
TEST_F(ArchivePodTest, ItIsPolledMoreOftenUntilThereIsARecoveryWindow) {
  Reconcile();
  RunPod();
  Report({{"needsBaseBackup", true}});
  clock_.Advance(std::chrono::seconds(11));
  Reconcile();
  EXPECT_EQ(polls_, 2);
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["status"]["backup"]["firstRecoverableTime"] = "2023-11-14T00:00:00Z";
  });
  clock_.Advance(std::chrono::seconds(11));
  Reconcile();
  EXPECT_EQ(polls_, 2);
}

// A restore was undone. The abandoned timeline has higher revisions than the cluster has now.
TEST_F(ArchivePodTest, ABackupOfAnAbandonedTimelineIsNoBaseBackup) {
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& object) {
    object["metadata"]["annotations"]["quorate.dev/incarnation"] =
        R"({"restore": "undo", "past": ["beef"]})";
  });
  Reconcile();
  RunPod();
  Answer(50, minutes(0));
  api::EtcdBackup given_up = Full(1'000'000'050);
  given_up.status.cluster_id = "beef";
  EXPECT_TRUE(Summary({given_up}).problem.starts_with("there is no base backup for the archive"));
  EXPECT_EQ(Summary({given_up, Full(60)}).problem, "");
}

TEST_F(ArchivePodTest, TheSummarySaysWhatToDo) {
  Reconcile();
  RunPod();
  Answer(50, minutes(0));
  EXPECT_EQ(Summary({Full(20)}).problem,
            "there is no base backup for the archive, which starts at revision 50; the operator is "
            "taking one in EtcdBackupStore s");
  EXPECT_EQ(Summary({Full(20)}).latest, std::nullopt);
  Answer(5, minutes(30), "s3://bucket/p: connection refused");
  const std::string problem = Summary({Full(20)}).problem;
  EXPECT_TRUE(problem.starts_with("the archive ends at ")) << problem;
  EXPECT_TRUE(problem.ends_with(": s3://bucket/p: connection refused")) << problem;
  status::BackupSummary backups;
  backups.last.last_successful_name = "b20";
  backup::AddArchive(Summary({Full(20)}), backups);
  EXPECT_EQ(backups.problem, problem);
  EXPECT_EQ(backups.last.archived_revision, 99);
}

// The archiver stays with a member that is cut off from the others.
TEST_F(ArchivePodTest, AnArchiverThatReportsAnErrorIsLaggingAfterHalfAMinute) {
  Reconcile();
  RunPod();
  Report({{"problem", "context deadline exceeded"}, {"lagSeconds", 20.5}});
  EXPECT_EQ(Summary({Full(20)}).problem, "");
  Report({{"problem", "context deadline exceeded"}, {"lagSeconds", 133.7}});
  EXPECT_TRUE(Summary({Full(20)}).problem.ends_with(": context deadline exceeded"));
}

TEST_F(ArchivePodTest, NoRestorePointIsAdvertisedBeforeTheArchiveHasReachedItsBackup) {
  Reconcile();
  RunPod();
  Report(Json::object());
  api::EtcdBackup backup = Full(20);
  backup.status.completion_time = std::chrono::floor<std::chrono::seconds>(clock_.WallNow());
  const backup::ArchiveSummary summary = Summary({backup});
  EXPECT_EQ(summary.first, std::nullopt);
  EXPECT_EQ(summary.latest, std::nullopt);
  EXPECT_EQ(summary.problem, "");
}

TEST_F(ArchivePodTest, ThePreviousTimelineIsAdvertisedUntilTheNewOneHasABaseBackup) {
  Reconcile();
  RunPod();
  Json range = {{"timeline", "old"},
                {"from", "2023-10-01T00:00:00.5Z"},
                {"until", "2023-10-02T00:00:00.5Z"},
                {"lastRevision", 613}};
  Report({{"timeline", "initial"}, {"needsBaseBackup", true}, {"ranges", Json::array({range})}});
  backup::ArchiveSummary summary = Summary({Full(20)});
  EXPECT_TRUE(summary.needs_base_backup);
  EXPECT_EQ(summary.first, api::ParseTime("2023-10-01T00:00:01Z"));
  EXPECT_EQ(summary.latest, api::ParseTime("2023-10-02T00:00:00Z"));
  EXPECT_EQ(summary.revision, 613);
  range["timeline"] = "initial";
  Report({{"timeline", "initial"}, {"needsBaseBackup", false}, {"ranges", Json::array({range})}});
  summary = Summary({});
  EXPECT_FALSE(summary.needs_base_backup);
  EXPECT_EQ(summary.revision, 99);
  EXPECT_EQ(summary.problem, "");
}

TEST_F(ArchivePodTest, AnArchiveWithoutABaseBackupGetsOne) {
  backup::BaseBackupController bases(Context{client_, client_, clock_, events_},
                                     archives_.reports());
  Reconcile();
  RunPod();
  Run(bases, "a");
  EXPECT_TRUE(Names(resources::kEtcdBackups).empty()) << "the archiver has not begun";
  Report(Json::object());
  Run(bases, "a");
  clock_.Advance(minutes(2));
  Run(bases, "a");
  const std::vector<std::string> names = Names(resources::kEtcdBackups);
  ASSERT_EQ(names.size(), 1U);
  EXPECT_EQ(kube::Text(Backup(names[0]), "/spec/verify"), "Restore");
  Complete(names[0]);
  clock_.Advance(minutes(20));
  Report(Json::object());
  Run(bases, "a");
  EXPECT_EQ(Names(resources::kEtcdBackups), names);
}

// The archive of a quiet cluster has no first revision yet.
TEST_F(ArchivePodTest, BackupsFromBeforeARestoreAreNoBaseBackups) {
  Reconcile();
  RunPod();
  Answer(0, minutes(0));
  api::EtcdBackup before = Full(20);
  before.status.cluster_id = "beef";
  EXPECT_TRUE(Summary({before}).problem.starts_with("there is no base backup for the archive"));
  api::EtcdBackup after = Full(90);
  after.status.cluster_id = "cafe";
  EXPECT_EQ(Summary({before, after}).problem, "");
}

// BackupHealthy used to be False, with a Warning event, after every restore.
TEST_F(ArchivePodTest, ANewTimelineHasFiveMinutesToStartItsArchive) {
  StartAfterRestore();
  Report({{"completeUntil", nullptr}});
  EXPECT_EQ(Summary({Full(20)}).problem, "");
  Report({{"needsBaseBackup", true}});
  EXPECT_EQ(Summary({Full(20)}).problem, "");
  Report({{"completeUntil", nullptr}});
  EXPECT_EQ(Summary({Full(20)}).problem, "the archive has stored nothing yet");

  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [&](Json& object) {
    const auto tomorrow =
        std::chrono::floor<std::chrono::seconds>(clock_.WallNow()) + std::chrono::hours(24);
    api::EtcdCluster forked;
    model::Fork(forked, "Undo", tomorrow);
    object["metadata"]["annotations"].update(Json(forked.meta.annotations));
  });
  EXPECT_NE(Summary({Full(20)}).problem, "") << "a branch time in the future hides nothing";
}

TEST_F(ArchivePodTest, AnOutageOfTheStoreIsReportedAlsoRightAfterARestore) {
  StartAfterRestore();
  Report({{"problem", "no leader"}, {"lagSeconds", 89}, {"timeline", "initial"}});
  EXPECT_EQ(Summary({Full(20)}).problem, "") << "this pod is about to be replaced";
  Report({{"problem", "connection refused"}, {"lagSeconds", 89}});
  EXPECT_TRUE(Summary({Full(20)}).problem.ends_with(": connection refused"));
}

TEST_F(ArchivePodTest, WrongCredentialsAreReportedAlsoRightAfterARestore) {
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& object) {
    object["status"]["conditions"] = Json::parse(
        R"([{"type":"Available","status":"True","lastTransitionTime":"2020-01-01T00:00:00Z"}])");
  });
  StartAfterRestore();
  Report({{"problem", "403"}, {"completeUntil", nullptr}, {"timeline", nullptr}});
  EXPECT_EQ(Summary({Full(20)}).problem, "the archiver cannot store new revisions: 403");
}

TEST_F(ArchivePodTest, ABaseBackupThatAQuotaRefusesMakesBackupsUnhealthy) {
  backup::BaseBackupController bases(Context{client_, client_, clock_, events_},
                                     archives_.reports());
  Reconcile();
  RunPod();
  Report(Json::object());
  sim::KubeApi::Fault quota;
  quota.method = "POST";
  quota.target_part = "/etcdbackups";
  quota.status = 403;
  quota.reason = "Forbidden";
  api_.Inject(quota);
  ASSERT_TRUE(bases.Reconcile({"default", "a"}).ok());
  EXPECT_TRUE(Health().problem.starts_with("the API server rejected the base backup: "));
  api_.ClearFaults();
  Run(bases, "a");
  EXPECT_EQ(Health().problem, "");
}

TEST_F(ArchivePodTest, ThePodStaysUntilTheLastMemberHasStopped) {
  Reconcile();
  RunPod();
  Json member = Make(resources::kPods, "a-1");
  member["metadata"]["labels"]["quorate.dev/cluster"] = "a";
  api_.Put(resources::kPods, member);
  api_.Mutate(resources::kEtcdClusters, {"default", "a"},
              [](Json& object) { object["spec"]["replicas"] = 0; });
  Reconcile();
  EXPECT_FALSE(Pod().is_null());
  api_.Remove(resources::kPods, {"default", "a-1"});
  Reconcile();
  EXPECT_TRUE(Pod().is_null());
}

TEST_F(ArchivePodTest, ASilentArchiveIsAProblemOnlyWhenItShouldRun) {
  EXPECT_EQ(Summary({}).problem, "") << "the cluster is new";
  clock_.Advance(minutes(30));
  EXPECT_TRUE(Summary({}).problem.starts_with("the archiver has not been running since "));
  api_.Mutate(resources::kEtcdClusters, {"default", "a"},
              [](Json& object) { object["spec"]["replicas"] = 0; });
  EXPECT_EQ(Summary({}).problem, "") << "it is hibernated";
}

// An alert compares this metric with the current time.
TEST_F(ArchivePodTest, AHibernatedClusterHasNoArchiveLagMetric) {
  status::BackupSummary backups;
  backups.last.latest_recoverable_time = api::ParseTime("2026-01-01T00:00:00Z");
  api::EtcdCluster cluster;
  cluster.spec.replicas = 3;
  EXPECT_TRUE(backup::FiguresOf(backups, cluster).recoverable_unix_seconds.has_value());
  cluster.spec.replicas = 0;
  EXPECT_FALSE(backup::FiguresOf(backups, cluster).recoverable_unix_seconds.has_value());
}

TEST_F(ArchivePodTest, APodsFailureIsReportedBeforeItIsRecreated) {
  const auto end = [&](const char* status) {
    Reconcile();
    api_.Mutate(resources::kPods, {"default", "a-archive"},
                [&](Json& pod) { pod["status"] = Json::parse(status); });
    clock_.Advance(minutes(1));
    Reconcile();
    EXPECT_TRUE(Pod().is_null());
  };
  end(R"({"phase":"Failed","reason":"DeadlineExceeded","message":"its day is over"})");
  EXPECT_EQ(NotesOf("ArchiveFailed"), "");
  end(R"({"phase":"Failed","containerStatuses":[{"name":"archive","state":{"waiting":{
      "reason":"PodInitializing"}}}],"initContainerStatuses":[{"name":"backup-key-1","state":{
      "terminated":{"exitCode":2,"message":"permission denied"}}}]})");
  EXPECT_EQ(
      NotesOf("ArchiveFailed"),
      "the archive pod failed and will be re-created: backup-key-1 failed: permission denied\n");
}

// The second store had the backups, but none of the changes between them.
class ArchiveCopyTest : public ArchivePodTest {
 protected:
  void SetUp() override {
    ArchivePodTest::SetUp();
    Json far = Make(resources::kEtcdBackupStores, "far");
    far["spec"]["s3"] = {{"bucket", "far"}, {"region", "eu-west-1"}};
    api_.Put(resources::kEtcdBackupStores, far);
    CopyTo("far");
  }
  void CopyTo(const std::string& store) {
    api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [&](Json& object) {
      object["spec"]["archive"]["copyStoreRef"] = {{"name", store}};
    });
  }
  std::string Variable(const std::string& name) {
    const Json pod = Pod();
    for (const Json& one : pod["spec"]["containers"][0]["env"]) {
      if (one["name"] == name) return one.contains("value") ? one["value"] : one["valueFrom"];
    }
    return "absent";
  }
  void AnswerOfCopy(minutes lag, const std::string& problem = "") {
    report_ =
        Json{{"clusterId", "cafe"},
             {"revision", 99},
             {"firstRevision", 5},
             {"completeUntil", kube::FormatTime(clock_.WallNow())},
             {"copy",
              {{"completeUntil", kube::FormatTime(clock_.WallNow() - lag)}, {"problem", problem}}}}
            .dump();
    clock_.Advance(minutes(2));
    Reconcile();
  }
  api::EtcdBackup Copied(std::int64_t revision) {
    api::EtcdBackup backup = Full(revision);
    backup.spec.copy_store_ref = api::LocalRef{"far"};
    backup.status.copy.emplace().phase = api::BackupPhase::kCompleted;
    return backup;
  }
};

TEST_F(ArchiveCopyTest, ThePodIsOfferedTheSecondStoreByVariables) {
  Reconcile();
  EXPECT_EQ(Variable("QUORATE_SECOND_STORE"), "--to=s3://far|--to-s3-region=eu-west-1");
  EXPECT_EQ(Variable("QUORATE_TO_AWS_ACCESS_KEY_ID"), "") << "the first one's is hidden";
  EXPECT_EQ(CommandOf("a-archive").find("--to"), std::string::npos)
      << "an older quoratectl would refuse it";
}

TEST_F(ArchiveCopyTest, ASecondStoreThatCannotBeUsedDoesNotHoldUpTheArchive) {
  CopyTo("nowhere");
  Reconcile();
  EXPECT_EQ(Variable("QUORATE_SECOND_STORE"), "absent");
  EXPECT_EQ(NotesOf("ArchiveNotCopied"),
            "the archive continues without a copy: EtcdBackupStore nowhere does not exist; create "
            "it\n");
  Json nas = Make(resources::kEtcdBackupStores, "nowhere");
  nas["spec"]["pvc"] = {{"claimName", "nas"}};
  api_.Put(resources::kEtcdBackupStores, nas);
  Reconcile();
  EXPECT_EQ(Variable("QUORATE_SECOND_STORE"), "absent") << "the pod would never start";
  RunPod();
  Answer(5, minutes(0));
  EXPECT_EQ(Summary({Copied(20)}).problem,
            "the archive is not copied to EtcdBackupStore nowhere: see the events of the cluster, "
            "or update its spec.version");
}

TEST_F(ArchiveCopyTest, TheStatusSaysHowFarTheCopyIs) {
  Reconcile();
  RunPod();
  AnswerOfCopy(minutes(1));
  const auto written = Summary({Copied(20)});
  EXPECT_EQ(written.problem, "");
  EXPECT_TRUE(written.copied.has_value());
  EXPECT_EQ(Summary({Full(20)}).copied, std::nullopt);
  EXPECT_EQ(Summary({Full(20)}).problem,
            "there is no base backup in EtcdBackupStore far for the copy of the archive; the "
            "operator takes one, at most once a day");
  AnswerOfCopy(minutes(1), "no route");
  EXPECT_EQ(Summary({Copied(20)}).problem, "") << "it is not late yet";
  AnswerOfCopy(minutes(20), "refused");
  const std::string problem = Summary({Copied(20)}).problem;
  EXPECT_TRUE(problem.starts_with("the copy of the archive in EtcdBackupStore far ends at "));
  EXPECT_NE(problem.find(": refused; if you have changed the store's Secret"), std::string::npos)
      << problem;
}

TEST_F(ArchivePodTest, AnArchiverThatCannotBePolledGetsOneBaseBackup) {
  backup::BaseBackupController bases({client_, client_, clock_, events_}, archives_.reports());
  Reconcile();
  RunPod();
  api_.Mutate(resources::kPods, {"default", "a-archive"}, [&](Json& pod) {
    Json& status = pod["status"]["containerStatuses"][0] = {{"name", "archive"}};
    status["state"]["running"]["startedAt"] = kube::FormatTime(clock_.WallNow());
  });
  clock_.Advance(minutes(1));
  Run(bases, "a");
  const std::vector<std::string> names = Names(resources::kEtcdBackups);
  ASSERT_EQ(names.size(), 1U);
  Complete(names[0]);
  clock_.Advance(minutes(20));
  Run(bases, "a");
  EXPECT_EQ(Names(resources::kEtcdBackups), names);
  EXPECT_THAT(Health().problem, testing::HasSubstr("cannot connect to its port 2381"));
}

}  // namespace
}  // namespace quorate::op::controllers
