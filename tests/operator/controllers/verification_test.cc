// Completed backups are verified by a test restore in a pod of their own.
#include "operator/controllers/backup/backup_summary.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

constexpr const char* kRestored = R"({"location":"default/a/u/20260101T000000Z-7","revision":7,
  "verified":"hashkv","hash":"815"})";
constexpr const char* kDamaged = R"({"reason":"BackupDamaged","message":"its SHA-256 is 00"})";

class BackupVerifierTest : public BackupTest {
 protected:
  void PutBackupToVerify(const std::string& name) {
    PutBackup(name);
    Ask(name, "Restore");
  }
  void Ask(const std::string& name, const std::string& mode) {
    api_.Mutate(resources::kEtcdBackups, {"default", name},
                [&](Json& object) { object["spec"]["verify"] = mode; });
  }
  std::string Verified(const std::string& name) {
    const Json backup = Backup(name);
    for (const Json& condition : backup["status"]["conditions"]) {
      if (condition["type"] == "Verified") return kube::Text(condition, "/status");
    }
    return "absent";
  }
};

TEST_F(BackupVerifierTest, ACompletedBackupIsRestoredInAPodWithEnoughDiskSpace) {
  PutBackupToVerify("b");
  Complete("b");
  EXPECT_EQ(Names(resources::kPods), std::vector<std::string>{"b-verify-1"});
  EXPECT_EQ(Verified("b"), "Unknown");
  const std::string command = CommandOf("b-verify-1");
  for (const char* word :
       {"\"verify\"", "\"default/a/u/20260101T000000Z-7\"", "--store=s3://bucket/p"}) {
    EXPECT_NE(command.find(word), std::string::npos) << word << " in " << command;
  }
  const Json spec = api_.Peek(resources::kPods, {"default", "b-verify-1"})["spec"];
  EXPECT_EQ(spec["volumes"][0]["emptyDir"]["sizeLimit"], "257Mi");
  const Json& asked = spec["containers"][0]["resources"]["requests"];
  EXPECT_FALSE(asked.contains("ephemeral-storage")) << "some nodes do not report their disk";

  EndPod("b-verify-1", true, kRestored);
  Run(backups_, "b");
  EXPECT_EQ(Of("b", "verification/phase"), "Passed");
  EXPECT_EQ(Of("b", "verification/hash"), "815");
  EXPECT_EQ(Verified("b"), "True");
  EXPECT_EQ(NotesOf("BackupVerified"), "the test restore passed, and HashKV matches\n");
  EXPECT_TRUE(Names(resources::kPods).empty());
}

TEST(BackupPodTest, LargeScratchSpaceIsRequested) {
  api::EtcdBackupStore store;
  store.spec.pvc.emplace();
  backup::JobSpec request;
  request.scratch_bytes = std::int64_t{3} << 30;
  const Json pod = backup::MakeJobPod(request, store);
  const Json& asked = pod["spec"]["containers"][0]["resources"]["requests"];
  EXPECT_EQ(asked["ephemeral-storage"], "3072Mi") << "a node whose disk is full ends other pods";
  request.scratch_bytes = std::int64_t{1100} << 20;
  const Json resources = backup::MakeJobPod(request, store)["spec"]["containers"][0]["resources"];
  EXPECT_EQ(resources["requests"]["ephemeral-storage"], "1100Mi") << "GKE Autopilot gives 1 GiB";
  EXPECT_EQ(resources["limits"]["ephemeral-storage"], "1100Mi");
}

TEST_F(BackupVerifierTest, DamageIsAWarningAndAnAttemptThatCouldNotRunIsNot) {
  PutBackupToVerify("b");
  Complete("b");
  EndPod("b-verify-1", false, R"({"reason":"AccessDenied","message":"403"})");
  for (const char* pod : {"b-verify-2", "b-verify-3"}) {
    Run(backups_, "b");
    EXPECT_EQ(Verified("b"), "Unknown");
    EXPECT_EQ(NotesOf("VerificationFailed"), "");
    clock_.Advance(std::chrono::minutes(2));
    Run(backups_, "b");
    EndPod(pod, false, kDamaged);
  }
  Run(backups_, "b");
  EXPECT_EQ(Verified("b"), "False");
  EXPECT_EQ(NotesOf("VerificationFailed"), "BackupDamaged: its SHA-256 is 00\n");
  EXPECT_EQ(Phase("b"), "Completed");
  EXPECT_TRUE(Names(resources::kPods).empty());
}

TEST_F(BackupVerifierTest, AnOlderBackupCanBeVerifiedWithoutItsCluster) {
  PutBackup("b", "Retain");
  Complete("b");
  EXPECT_EQ(Verified("b"), "absent");
  api_.Remove(resources::kEtcdClusters, {"default", "a"});
  Ask("b", "Checksum");
  Run(backups_, "b");
  EXPECT_NE(CommandOf("b-verify-1").find("--checksum-only"), std::string::npos);
}

TEST_F(BackupVerifierTest, TheReasonForABlockedPodIsReported) {
  PutBackupToVerify("b");
  Complete("b");
  api_.Remove(resources::kPods, {"default", "b-verify-1"});
  RefusePods(true);
  EXPECT_EQ(Run(backups_, "b"), std::chrono::seconds(30));
  EXPECT_EQ(Of("b", "verification/phase"), "Pending");
  EXPECT_NE(Of("b", "verification/message").find("rejected"), std::string::npos);
  RefusePods(false);
  clock_.Advance(std::chrono::minutes(1));
  Run(backups_, "b");
  EXPECT_EQ(Of("b", "verification/phase"), "Running");
}

TEST_F(BackupVerifierTest, AVerificationFinishesOnceDespiteACrashAfterAnyWrite) {
  for (std::size_t stop = 1; stop <= 3; ++stop) {
    const std::string name = "b" + std::to_string(stop);
    PutBackup(name);
    Complete(name);
    Ask(name, "Restore");
    const auto run_and_die = [&] {
      api_.StopAfterWrites(stop);
      static_cast<void>(backups_.Reconcile({"default", name}));
      api_.Resume();
      Run(backups_, name);
    };
    run_and_die();
    EXPECT_EQ(Names(resources::kPods), std::vector<std::string>{name + "-verify-1"}) << stop;
    EndPod(name + "-verify-1", true, kRestored);
    run_and_die();
    EXPECT_EQ(Verified(name), "True") << stop;
    EXPECT_TRUE(Names(resources::kPods).empty()) << stop;
  }
}

TEST(VerificationSummaryTest, TheClusterShowsItsNewestVerifiedBackupAndADamagedOne) {
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  const auto backup = [](const std::string& name, int time, api::VerificationPhase phase,
                         api::VerifyMode mode) {
    api::EtcdBackup out;
    out.meta.name = name;
    out.spec.cluster_ref.name = "a";
    out.status.phase = api::BackupPhase::kCompleted;
    out.status.completion_time = api::Time(std::chrono::seconds(time));
    out.status.verification = api::VerificationStatus{
        phase, mode, 1, api::Time(std::chrono::seconds(time + 5)), "", "", "its SHA-256 is 00"};
    return out;
  };
  using api::VerificationPhase;
  using api::VerifyMode;
  std::vector<api::EtcdBackup> backups = {
      backup("old", 100, VerificationPhase::kPassed, VerifyMode::kRestore),
      backup("new", 200, VerificationPhase::kPassed, VerifyMode::kRestore),
      backup("read", 300, VerificationPhase::kPassed, VerifyMode::kChecksum)};
  status::BackupSummary summary = backup::SummarizeCluster(backups, cluster, true);
  EXPECT_EQ(summary.last.last_verified_name, "new")
      << "a checksum verification is not a test restore";
  EXPECT_EQ(summary.last.last_verified_time, api::Time(std::chrono::seconds(205)));
  EXPECT_EQ(summary.problem, "");
  backups.push_back(backup("bad", 400, VerificationPhase::kFailed, VerifyMode::kRestore));
  summary = backup::SummarizeCluster(backups, cluster, true);
  EXPECT_EQ(summary.reason, "VerificationFailed");
  EXPECT_EQ(summary.problem, "backup bad cannot be restored: its SHA-256 is 00");
  EXPECT_EQ(summary.last.last_verified_name, "new");
}

// The manual's command restores this backup after a total loss. It used to be the safety backup of
// an in-place restore, which contains the mistake that the restore had fixed.
TEST(VerificationSummaryTest, AfterAnInPlaceRestoreTheLastGoodBackupIsItsSource) {
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.meta.annotations["quorate.dev/incarnation"] =
      R"({"past": ["1"], "source": {"backupRef": "monday"}})";
  const auto backup = [](const char* name, const char* cluster_id, int time) {
    api::EtcdBackup out;
    out.meta.name = name;
    out.spec.cluster_ref.name = "a";
    out.status.phase = api::BackupPhase::kCompleted;
    out.status.cluster_id = cluster_id;
    out.status.completion_time = api::Time(std::chrono::seconds(time));
    return out;
  };
  std::vector<api::EtcdBackup> backups = {backup("monday", "1", 100),
                                          backup("restore-before", "1", 200)};
  status::BackupSummary summary = backup::SummarizeCluster(backups, cluster, true);
  EXPECT_EQ(summary.last.last_successful_name, "monday");
  EXPECT_EQ(summary.problem, "") << "no backup has failed";
  backups.push_back(backup("tuesday", "2", 300));
  summary = backup::SummarizeCluster(backups, cluster, true);
  EXPECT_EQ(summary.last.last_successful_name, "tuesday");
}

}  // namespace
}  // namespace quorate::op::controllers
