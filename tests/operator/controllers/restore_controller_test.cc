// EtcdRestores against a simulated API server, where the test sets the results of their pods: key
// restores, kept volumes that expire, and restores that nobody approves.
#include "operator/controllers/restore/restore_controller.h"

#include <gmock/gmock.h>

#include "operator/api/names.h"
#include "operator/model/restore_record.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* kCompared = R"({"ok":true,"location":"default/a/u/20260101T000000Z-7",
  "revision":7,"keys":{"plannedAt":90,"created":1,"changed":2,"deleted":0,"leased":1,
  "conflicts":0,"revision":0,"names":["+ /a","~ /b","~ /c"]}})";
constexpr const char* kWritten = R"({"ok":true,"location":"default/a/u/20260101T000000Z-7",
  "revision":7,"keys":{"plannedAt":90,"created":1,"changed":1,"deleted":0,"leased":1,
  "conflicts":1,"revision":95,"names":["! /c","+ /a","~ /b"]}})";

class RestoreObjectsTest : public BackupTest {
 protected:
  void PutRestore(const Json& spec) {
    Json restore = Make(resources::kEtcdRestores, "back");
    restore["spec"] = {{"clusterRef", {{"name", "a"}}},
                       {"source", {{"backupRef", {{"name", "monday"}}}}}};
    restore["spec"].merge_patch(spec);
    api_.Put(resources::kEtcdRestores, restore);
  }
  void PutKeysRestore() {
    PutRestore({{"mode", "Keys"},
                {"keys", {{{"prefix", "/config/"}}, {{"key", "L2I="}, {"encoding", "Base64"}}}}});
  }
  void Approve(const std::string& value = "a") {
    api_.Mutate(resources::kEtcdRestores, {"default", "back"}, [&](Json& restore) {
      restore["metadata"]["annotations"]["quorate.dev/approve"] = value;
    });
  }
  std::string Variables(const std::string& pod) {
    return api_.Peek(resources::kPods, {"default", pod})["spec"]["containers"][0]["env"].dump();
  }
  std::optional<model::RestoreOrder> Order() {
    return model::HistoryOf(*api::FromJson<api::EtcdCluster>(
                                api_.Peek(resources::kEtcdClusters, {"default", "a"})))
        .order;
  }
  std::string Status(const std::string& field) {
    return kube::Text(api_.Peek(resources::kEtcdRestores, {"default", "back"}), "/status/" + field);
  }
  std::int64_t Number(const std::string& field) {
    return kube::Number(api_.Peek(resources::kEtcdRestores, {"default", "back"}),
                        "/status/" + field);
  }
  bool HasPod(const std::string& name) {
    return !api_.Peek(resources::kPods, {"default", name}).is_null();
  }

  restore::RestoreController restores_{
      Context{client_, client_, clock_, events_, "registry/quorate"}};
};

TEST_F(RestoreObjectsTest, KeysAreComparedApprovedBackedUpAndRestored) {
  PutBackup("monday");
  Complete("monday");
  PutKeysRestore();
  Run(restores_, "back");
  const std::string compare = CommandOf("back-compare");
  EXPECT_THAT(compare, HasSubstr(R"("put-back","default/a/u/20260101T000000Z-7","--range")"));
  EXPECT_THAT(compare, HasSubstr(R"("L2NvbmZpZy8=","L2NvbmZpZzA=","L2I=","L2IA","--dry-run")"));
  EndPod("back-compare", true, kCompared);
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "AwaitingApproval");
  EXPECT_FALSE(HasPod("back-compare"));
  EXPECT_THAT(Status("plan"), HasSubstr("1 created, 2 changed and 0 deleted"));
  EXPECT_EQ(Number("keys/plannedAt"), 90);

  Approve();
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "SafetyBackup");
  Complete("back-before");
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "Restoring");
  EXPECT_THAT(CommandOf("back-put-back"), HasSubstr("--planned-at=90"));
  EXPECT_THAT(CommandOf("back-put-back"), Not(HasSubstr("--dry-run")));
  EndPod("back-put-back", false, R"({"ok":false,"reason":"ClusterUnreachable","message":"no"})");
  Run(restores_, "back");
  EXPECT_THAT(Status("message"), HasSubstr("retrying"));
  clock_.Advance(std::chrono::minutes(2));
  Run(restores_, "back");
  EndPod("back-put-back", true, kWritten);
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "Completed");
  EXPECT_EQ(Number("keys/revision"), 95);
  EXPECT_THAT(Status("message"), HasSubstr("1 changed after the plan"));
  EXPECT_THAT(Status("message"), HasSubstr("restore a --backup back-before"));
  EXPECT_FALSE(HasPod("back-put-back"));
}

// While TLS is being switched off, spec.tls.mode is None and the members still speak TLS.
TEST_F(RestoreObjectsTest, ThePodHasCertificatesWhenItsAddressesNeedThem) {
  PutBackup("monday");
  Complete("monday");
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["metadata"]["annotations"] = {{"quorate.dev/cluster-id", "abc"},
                                          {"quorate.dev/encryption", "PreferTLS"}};
  });
  PutKeysRestore();
  Run(restores_, "back");
  EXPECT_THAT(CommandOf("back-compare"), HasSubstr("https://a"));
  const Json pod = api_.Peek(resources::kPods, {"default", "back-compare"});
  EXPECT_THAT(kube::Find(pod, "/spec/volumes")->dump(), HasSubstr(R"("name":"tls")"));
}

TEST_F(RestoreObjectsTest, APlanWhoseRevisionWasCompactedFailsTheRestore) {
  PutBackup("monday");
  Complete("monday");
  PutKeysRestore();
  Run(restores_, "back");
  EndPod("back-compare", false, R"({"ok":false,"reason":"InvalidArguments","message":"too old"})");
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "Failed");
  EXPECT_THAT(Status("message"), testing::EndsWith(": too old; create a new EtcdRestore"));
}

TEST_F(RestoreObjectsTest, ARestoreThatNobodyApprovesEndsAndFreesItsBackup) {
  PutBackup("monday");
  Complete("monday");
  PutRestore({{"approveWithin", "1h"}, {"source", {{"time", "2026-01-01T00:00:05Z"}}}});
  Run(restores_, "back");
  EXPECT_THAT(
      CommandOf("back-trial"),
      HasSubstr(R"("verify","default/a/u/20260101T000000Z-7","--time=2026-01-01T00:00:05Z")"));
  EndPod("back-trial", true, kDone);
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "AwaitingApproval");
  EXPECT_FALSE(HasPod("back-trial"));
  EXPECT_THAT(Status("message"), HasSubstr("to approve it before "));
  clock_.Advance(std::chrono::minutes(61));
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "Failed");
  EXPECT_THAT(Status("message"), HasSubstr("approved, or could not start, within 1h"));
}

TEST_F(RestoreObjectsTest, WithoutTlsAnotherRootPasswordBlocksTheRestoreUntilItIsCorrected) {
  PutBackup("monday");
  Complete("monday");
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["spec"]["auth"] = {{"enabled", true}, {"useRootPassword", true}};
  });
  PutRestore(Json::object());
  Approve();
  Run(restores_, "back");
  EXPECT_THAT(Variables("back-trial"), HasSubstr("QUORATE_CHECK_ROOT_PASSWORD"));
  EXPECT_THAT(Variables("back-trial"),
              HasSubstr(R"({"key":"password","name":"a-root","optional":true})"));
  EndPod("back-trial", false, R"({"ok":false,"reason":"RootPasswordMismatch","message":"no"})");
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "Pending");
  EXPECT_THAT(Status("message"), HasSubstr("RootPasswordMismatch"));
  EXPECT_FALSE(Order());
  clock_.Advance(std::chrono::minutes(2));
  Run(restores_, "back");
  EndPod("back-trial", true, kDone);
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "SafetyBackup");
}

TEST_F(RestoreObjectsTest, TheTestRestoreKnowsThatTheRestoreWillSetTheRootPassword) {
  PutBackup("monday");
  Complete("monday");
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["spec"]["version"] = "0.7.0";
    cluster["spec"]["auth"] = {{"enabled", true}, {"useRootPassword", true}};
  });
  PutRestore(Json::object());
  Run(restores_, "back");
  EXPECT_THAT(Variables("back-trial"), HasSubstr("QUORATE_SET_ROOT_PASSWORD"));
  EndPod("back-trial", true, kDone);
  Run(restores_, "back");
  EXPECT_THAT(Status("plan"), HasSubstr("Root gets the password"));
}

TEST_F(RestoreObjectsTest, WithTlsTheTestRestoreNeedsNoPassword) {
  PutBackup("monday");
  Complete("monday");
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["spec"]["tls"]["mode"] = "SelfSigned";
    cluster["spec"]["auth"] = {{"enabled", true}, {"useRootPassword", true}};
  });
  PutRestore(Json::object());
  Run(restores_, "back");
  ASSERT_TRUE(HasPod("back-trial"));
  EXPECT_THAT(Variables("back-trial"), Not(HasSubstr("ROOT_PASSWORD")));
}

TEST_F(RestoreObjectsTest, TheClusterIsRestoredFromExactlyWhatWasTested) {
  PutRestore({{"source",
               {{"backupRef", nullptr},
                {"storeRef", {{"name", "s"}}},
                {"path", "default/a/u"},
                {"time", "2026-01-01T01:00:05.334+01:00"}}}});
  Run(restores_, "back");
  EXPECT_THAT(CommandOf("back-trial"),
              HasSubstr(R"("default/a/u","--time=2026-01-01T00:00:05.334Z")"));
  EXPECT_THAT(Variables("back-trial"), HasSubstr("default/a/restores/back-"));
  EXPECT_THAT(Variables("back-trial"), Not(HasSubstr("QUORATE_RESTORE_APPROVED")));
  EndPod("back-trial", true, kDone);
  Run(restores_, "back");
  Approve(Status("planID"));
  Run(restores_, "back");
  Complete("back-before");
  Run(restores_, "back");
  EXPECT_THAT(CommandOf("back-trial"),
              HasSubstr(R"("default/a/u/20260101T000000Z-7","--revision=7")"));
  EXPECT_THAT(Variables("back-trial"), HasSubstr("QUORATE_RESTORE_APPROVED"));
  EXPECT_FALSE(Order());
  EndPod("back-trial", true, kDone);
  Run(restores_, "back");
  const auto order = Order();
  ASSERT_TRUE(order && order->source) << Status("message");
  EXPECT_EQ(order->source->path, "default/a/u/20260101T000000Z-7");
  EXPECT_EQ(order->source->revision, 7);
  EXPECT_EQ(order->source_revision, 7);
}

// After the safety backup, `latest` would name that backup, and no key would change.
TEST_F(RestoreObjectsTest, KeysComeFromTheBackupThatWasCompared) {
  PutRestore(
      {{"mode", "Keys"},
       {"keys", {{{"prefix", "/config/"}}}},
       {"source", {{"backupRef", nullptr}, {"storeRef", {{"name", "s"}}}, {"path", "latest"}}}});
  Approve();
  Run(restores_, "back");
  EndPod("back-compare", true, kCompared);
  Run(restores_, "back");
  Complete("back-before");
  Run(restores_, "back");
  EXPECT_THAT(CommandOf("back-put-back"), HasSubstr("default/a/u/20260101T000000Z-7"));
  EXPECT_GE(kube::Number(api_.Peek(resources::kPods, {"default", "back-put-back"}),
                         "/spec/activeDeadlineSeconds"),
            24 * 3600)
      << "replaying a month of the archive takes hours";
}

TEST_F(RestoreObjectsTest, AFinishedRestoreThatIsCreatedAgainDoesNotRunAgain) {
  PutBackup("monday");
  Complete("monday");
  PutRestore({{"mode", "Keys"},
              {"keys", {{{"prefix", "/config/"}}}},
              {"safetyBackup", {{"policy", "Skip"}}}});
  Approve();
  Run(restores_, "back");
  EndPod("back-compare", true, kCompared);
  Run(restores_, "back");
  EndPod("back-put-back", true, kWritten);
  Run(restores_, "back");
  ASSERT_EQ(Status("phase"), "Completed");
  const Json done = api_.Peek(resources::kEtcdRestores, {"default", "back"});
  EXPECT_THAT(kube::Annotation(done, "quorate.dev/outcome"), Not(HasSubstr("+ /a")));
  const auto create_again = [&](const Json& annotations) {
    api_.Remove(resources::kEtcdRestores, {"default", "back"});
    Json copy = Make(resources::kEtcdRestores, "back");
    copy["metadata"]["annotations"] = annotations;
    copy["spec"] = done["spec"];
    api_.Put(resources::kEtcdRestores, copy);
    Run(restores_, "back");
  };

  create_again(done["metadata"]["annotations"]);  // as Velero does
  EXPECT_EQ(Status("phase"), "Completed");
  EXPECT_FALSE(HasPod("back-compare"));

  create_again({{"quorate.dev/approve", "a"}});  // from Git
  EndPod("back-compare", true, kCompared);
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "AwaitingApproval");
  EXPECT_THAT(NotesOf("InvalidApproval"), HasSubstr("was already approved and started at "));
  Approve(Status("planID"));
  Run(restores_, "back");
  EXPECT_TRUE(HasPod("back-put-back"));
}

TEST_F(RestoreObjectsTest, AnInjectedSidecarDoesNotHideTheResultOfTheTestRestore) {
  PutBackup("monday");
  Complete("monday");
  PutRestore(Json::object());
  Approve("true");
  Run(restores_, "back");
  EndPod("back-trial", true, kDone);
  api_.Mutate(resources::kPods, {"default", "back-trial"},
              [](Json& pod) { pod["status"]["phase"] = "Running"; });
  Run(restores_, "back");
  EXPECT_EQ(Status("phase"), "AwaitingApproval");
  EXPECT_FALSE(HasPod("back-trial"));
  EXPECT_THAT(NotesOf("InvalidApproval"), HasSubstr("quorate.dev/approve=true does not approve"));
}

class KeptVolumesTest : public RestoreObjectsTest {
 protected:
  // The cluster "abc" has replaced "old", whose volumes are kept for the restore.
  void SetUp() override {
    RestoreObjectsTest::SetUp();
    PutRestore({{"keepVolumesFor", "24h"}});
    const std::string uid = kube::Uid(api_.Peek(resources::kEtcdRestores, {"default", "back"}));
    api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [&](Json& cluster) {
      const Json record{
          {"restore", uid}, {"name", "back"}, {"floor", 1}, {"past", {"old"}}, {"restores", {uid}}};
      cluster["metadata"]["annotations"] = {{"quorate.dev/cluster-id", "abc"},
                                            {"quorate.dev/incarnation", record.dump()}};
    });
    for (const char* name : {"a-1", "a-2", "a-3"}) PutClaim(name, "old", uid);
    PutClaim("a-4", "abc", "");
    Run(restores_, "back");
    ASSERT_EQ(Status("phase"), "Completed");
  }
  void PutClaim(const std::string& name, const std::string& id, const std::string& kept_for) {
    Json claim = Make(resources::kPersistentVolumeClaims, name);
    claim["metadata"]["labels"] = {{"quorate.dev/cluster-uid", cluster_uid_}};
    claim["metadata"]["annotations"] = {{"quorate.dev/cluster-id", id}};
    if (!kept_for.empty()) claim["metadata"]["annotations"]["quorate.dev/kept-for"] = kept_for;
    api_.Put(resources::kPersistentVolumeClaims, claim);
  }
  void MarkBackupVerified() {
    PutBackup("new");
    Complete("new");
    api_.Mutate(resources::kEtcdBackups, {"default", "new"}, [](Json& backup) {
      backup["status"]["verification"] = {{"phase", "Passed"}, {"mode", "Restore"}};
    });
  }
  // Kubernetes keeps a deleted PVC until it has seen that no pod uses it.
  std::vector<std::string> Volumes() {
    std::vector<std::string> names;
    for (const Json& claim : api_.All(resources::kPersistentVolumeClaims, "default")) {
      if (!kube::IsDeleting(claim)) names.push_back(kube::Name(claim));
    }
    return names;
  }
};

TEST_F(KeptVolumesTest, ExpiredVolumesAreDeletedOnceANewerBackupIsVerified) {
  MarkBackupVerified();
  clock_.Advance(std::chrono::hours(23));
  Run(restores_, "back");
  EXPECT_EQ(Volumes().size(), 4U);
  clock_.Advance(std::chrono::hours(2));
  Run(restores_, "back");
  EXPECT_EQ(Volumes(), std::vector<std::string>{"a-4"});
  EXPECT_THAT(NotesOf("VolumesDeleted"), HasSubstr("3 previous volumes were deleted"));
  // This restore took no safety backup.
  EXPECT_THAT(NotesOf("VolumesDeleted"), testing::Not(HasSubstr("EtcdBackup")));

  Json undo = Make(resources::kEtcdRestores, "undo");
  undo["spec"] = {{"clusterRef", {{"name", "a"}}}, {"undo", true}};
  api_.Put(resources::kEtcdRestores, undo);
  Run(restores_, "undo");
  EXPECT_THAT(
      kube::Text(api_.Peek(resources::kEtcdRestores, {"default", "undo"}), "/status/message"),
      HasSubstr("were deleted after its keepVolumesFor"));
}

TEST_F(KeptVolumesTest, VolumesStayWithoutAVerifiedBackupAndDuringAnotherRestore) {
  clock_.Advance(std::chrono::hours(48));
  Run(restores_, "back");
  EXPECT_EQ(Volumes().size(), 4U);
  MarkBackupVerified();
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [](Json& cluster) {
    cluster["metadata"]["annotations"]["quorate.dev/restore"] =
        R"({"restore":"r2","name":"undo","revision":1})";
  });
  Run(restores_, "back");
  EXPECT_EQ(Volumes().size(), 4U);
  EXPECT_EQ(NotesOf("VolumesDeleted"), "");
}

}  // namespace
}  // namespace quorate::op::controllers
