// A completed backup is copied to a second store, and removed from both.
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

class CopyTest : public BackupTest {
 protected:
  void SetUp() override {
    BackupTest::SetUp();
    Json far = Make(resources::kEtcdBackupStores, "far");
    far["spec"]["s3"] = {{"bucket", "far"}, {"region", "eu-west-1"}};
    api_.Put(resources::kEtcdBackupStores, far);
    Json nas = Make(resources::kEtcdBackupStores, "nas");
    nas["spec"]["pvc"] = {{"claimName", "nas"}, {"subPath", "etcd"}};
    api_.Put(resources::kEtcdBackupStores, nas);
  }
  void PutCopiedBackup(const std::string& name, const std::string& store) {
    PutBackup(name);
    api_.Mutate(resources::kEtcdBackups, {"default", name}, [&](Json& object) {
      object["spec"]["copyStoreRef"] = {{"name", store}};
    });
  }
  std::string Copied(const std::string& name) {
    const Json backup = Backup(name);
    for (const Json& condition : backup["status"]["conditions"]) {
      if (condition["type"] == "Copied") return kube::Text(condition, "/status");
    }
    return "absent";
  }
  std::string Variable(const std::string& pod, const std::string& name) {
    const Json object = api_.Peek(resources::kPods, {"default", pod});
    for (const Json& one : object["spec"]["containers"][0]["env"]) {
      if (one["name"] == name) return one.contains("value") ? one["value"] : Json("a secret");
    }
    return "absent";
  }
};

TEST_F(CopyTest, ACompletedBackupIsCopiedWithTheAccessOfBothStores) {
  PutCopiedBackup("b", "far");
  Complete("b");
  const std::string command = CommandOf("b-copy-1");
  for (const char* word : {"\"copy\"", "\"--store=s3://bucket/p\"", "\"--s3-region=us-east-1\"",
                           "\"--to=s3://far\"", "\"--to-s3-region=eu-west-1\""}) {
    EXPECT_NE(command.find(word), std::string::npos) << word << " in " << command;
  }
  EXPECT_EQ(Variable("b-copy-1", "AWS_ACCESS_KEY_ID"), "a secret");
  EXPECT_EQ(Variable("b-copy-1", "QUORATE_TO_AWS_ACCESS_KEY_ID"), "")
      << "the first one's is hidden";
  EXPECT_EQ(Variable("b-copy-1", "QUORATE_TO_QUORATE_S3_ANONYMOUS"), "true");
  EXPECT_EQ(Copied("b"), "Unknown");
  EndPod("b-copy-1", false, R"({"reason":"AccessDenied","message":"403"})");
  Run(backups_, "b");
  EXPECT_EQ(Of("b", "copy/message"), "403");
  clock_.Advance(std::chrono::minutes(1));
  Run(backups_, "b");
  EndPod("b-copy-2", true, kDone);
  Run(backups_, "b");
  EXPECT_EQ(Copied("b"), "True");
  EXPECT_TRUE(Names(resources::kPods).empty());
}

// After a day without the second store, the next attempt was up to six hours away.
TEST_F(CopyTest, AStoreThatIsReadyAgainEndsTheBackoff) {
  const auto set_ready = [&](const char* status) {
    api_.Mutate(resources::kEtcdBackupStores, {"default", "far"}, [&](Json& store) {
      store["status"]["conditions"] =
          Json::array({{{"type", "Ready"},
                        {"status", status},
                        {"reason", "Test"},
                        {"message", ""},
                        {"lastTransitionTime", kube::FormatTime(clock_.WallNow())}}});
    });
  };
  Run(stores_, "s");
  PutCopiedBackup("b", "far");
  Complete("b");
  set_ready("False");
  for (int attempt = 1; attempt <= 10; ++attempt) {
    EndPod("b-copy-" + std::to_string(attempt), false,
           R"({"reason":"StoreUnreachable","message":"no route"})");
    Run(backups_, "b");
    if (attempt < 10) clock_.Advance(std::chrono::hours(6));
    Run(backups_, "b");
  }
  clock_.Advance(std::chrono::hours(1));
  Run(backups_, "b");
  EXPECT_EQ(CommandOf("b-copy-11"), "") << "it would be the same again";
  set_ready("True");
  Run(backups_, "b");
  EXPECT_NE(CommandOf("b-copy-11"), "");
}

TEST_F(CopyTest, TwoStoresDoNotShareAFolderOfThePod) {
  PutCopiedBackup("b", "nas");
  Complete("b");
  EXPECT_NE(CommandOf("b-copy-1").find("\"--to=dir:///to/backup/etcd\""), std::string::npos)
      << CommandOf("b-copy-1");
  const Json spec = api_.Peek(resources::kPods, {"default", "b-copy-1"})["spec"];
  EXPECT_EQ(spec["volumes"].back()["persistentVolumeClaim"]["claimName"], "nas");
  EXPECT_EQ(spec["volumes"].back()["name"], "to-store");
  EXPECT_EQ(spec["containers"][0]["volumeMounts"].back()["mountPath"], "/to/backup");
}

TEST_F(CopyTest, DeletionRemovesBoth) {
  PutCopiedBackup("b", "far");
  Complete("b");
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");  // the running copy is stopped first
  clock_.Advance(std::chrono::seconds(2));
  Run(backups_, "b");
  EXPECT_EQ(Names(resources::kPods), (std::vector<std::string>{"b-delete", "b-delete-copy"}));
  EXPECT_NE(CommandOf("b-delete-copy").find("--store=s3://far"), std::string::npos);
  EndPod("b-delete", true, "{}");
  Run(backups_, "b");
  EXPECT_FALSE(Backup("b").is_null()) << "the copy is still there";
  EndPod("b-delete-copy", true, "{}");
  Run(backups_, "b");
  EXPECT_TRUE(Backup("b").is_null());
}

TEST_F(CopyTest, AMissingSecondStoreIsReportedAndBlocksNothing) {
  PutCopiedBackup("b", "far");
  Complete("b");
  EndPod("b-copy-1", true, kDone);
  Run(backups_, "b");
  api_.Remove(resources::kEtcdBackupStores, {"default", "far"});
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");
  EXPECT_EQ(NotesOf("BackupLeftBehind"), "") << "said once, at the end";
  EndPod("b-delete", true, "{}");
  Run(backups_, "b");
  EXPECT_TRUE(Backup("b").is_null());
  EXPECT_NE(NotesOf("BackupLeftBehind").find("EtcdBackupStore far no longer exists"),
            std::string::npos);
}

TEST_F(CopyTest, GoogleIdentityFederationGetsThePathOfItsToken) {
  Json google = Make(resources::kEtcdBackupStores, "google");
  google["spec"]["gcs"] = {
      {"bucket", "far"},
      {"tokenAudience", "pool"},
      {"credentialsSecretRef", {{"name", "keys"}, {"key", "AWS_ACCESS_KEY_ID"}}}};
  api_.Put(resources::kEtcdBackupStores, google);
  PutCopiedBackup("b", "google");
  Complete("b");
  ASSERT_EQ(Of("b", "copy/phase"), "Running") << Of("b", "copy/message");
  EXPECT_EQ(Variable("b-copy-1", "QUORATE_TO_QUORATE_GCS_TOKEN_FILE"),
            "/to/var/run/secrets/quorate/store/token");
}

}  // namespace
}  // namespace quorate::op::controllers
