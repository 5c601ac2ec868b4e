// EtcdBackups that are created again without UID and status, as Velero restores them.
#include "operator/api/cluster_identity.h"
#include "operator/controllers/backup/backup_summary.h"
#include "operator/controllers/outcome_record.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

class RecreatedBackupTest : public BackupTest {
 protected:
  // Removes the object, and returns what a backup tool would create again.
  Json Export(const std::string& name) {
    Json object = Backup(name);
    api_.Remove(resources::kEtcdBackups, {"default", name});
    object.erase("status");
    for (const char* field : {"uid", "resourceVersion", "generation", "creationTimestamp",
                              "managedFields", "ownerReferences"}) {
      object["metadata"].erase(field);
    }
    return object;
  }
};

TEST_F(RecreatedBackupTest, DoesNotRunAgainAndNamesItsStoredBackup) {
  PutBackup("monday");
  Complete("monday");
  const Json before = Backup("monday");
  clock_.Advance(std::chrono::hours(1));
  api_.Put(resources::kEtcdBackups, Export("monday"));
  Run(backups_, "monday");
  EXPECT_NE(kube::Uid(Backup("monday")), kube::Uid(before));
  EXPECT_EQ(Backup("monday")["status"], before["status"]);
  EXPECT_TRUE(Names(resources::kPods).empty());
  EXPECT_NE(NotesOf("OutcomeRestored").find("does not run again"), std::string::npos);
}

TEST_F(RecreatedBackupTest, AFailedBackupStaysFailed) {
  PutBackup("monday");
  Run(backups_, "monday");
  EndPod("monday-1", false, R"({"reason":"InvalidStore","message":"wrong region"})");
  Run(backups_, "monday");
  api_.Put(resources::kEtcdBackups, Export("monday"));
  Run(backups_, "monday");
  EXPECT_EQ(Phase("monday") + " " + Of("monday", "reason"), "Failed InvalidStore");
  EXPECT_TRUE(Names(resources::kPods).empty());
}

TEST_F(RecreatedBackupTest, ACopyUnderAnotherNameIsANewBackup) {
  PutBackup("monday");
  Complete("monday");
  Json copy = Export("monday");
  copy["metadata"]["name"] = "tuesday";
  api_.Put(resources::kEtcdBackups, copy);
  Run(backups_, "tuesday");
  EXPECT_EQ(Phase("tuesday"), "Running");
  EXPECT_EQ(Of("tuesday", "location"), "");
}

TEST_F(RecreatedBackupTest, AnOldBackupOfAnEarlierReleaseGetsTheAnnotation) {
  PutBackup("monday");
  Complete("monday");
  api_.Mutate(resources::kEtcdBackups, {"default", "monday"},
              [](Json& backup) { backup["metadata"]["annotations"].erase(kAnnotationOutcome); });
  clock_.Advance(std::chrono::hours(48));
  Run(backups_, "monday");
  const Json record = Json::parse(kube::Annotation(Backup("monday"), kAnnotationOutcome));
  EXPECT_EQ(record["status"]["location"], Of("monday", "location"));
}

TEST_F(RecreatedBackupTest, AnAnnotationThatCannotBeParsedStartsNoBackup) {
  PutBackup("monday");
  api_.Mutate(resources::kEtcdBackups, {"default", "monday"},
              [](Json& backup) { backup["metadata"]["annotations"][kAnnotationOutcome] = "{"; });
  EXPECT_FALSE(backups_.Reconcile({"default", "monday"}).ok());
  EXPECT_TRUE(Names(resources::kPods).empty());
  EXPECT_NE(NotesOf("InvalidOutcome").find("remove it"), std::string::npos);
}

TEST_F(RecreatedBackupTest, ACopyInAnotherNamespaceDoesNotDeleteTheStoredBackup) {
  PutBackup("monday");
  Complete("monday");
  api_.Put(resources::kNamespaces, kube::MakeObject(resources::kNamespaces, {"", "staging"}));
  Json store = kube::MakeObject(resources::kEtcdBackupStores, {"staging", "s"});
  store["spec"]["s3"] = {{"bucket", "bucket"}, {"prefix", "p"}};
  api_.Put(resources::kEtcdBackupStores, store);
  Json copy = Export("monday");
  copy["metadata"]["namespace"] = "staging";
  api_.Put(resources::kEtcdBackups, copy);
  const ObjectRef ref{"staging", "monday"};
  api_.Delete(resources::kEtcdBackups, ref);
  for (int pass = 0; pass < 2; ++pass) ASSERT_TRUE(backups_.Reconcile(ref).ok());
  EXPECT_TRUE(api_.Peek(resources::kEtcdBackups, ref).is_null());
  EXPECT_TRUE(api_.All(resources::kPods, "staging").empty());
  EXPECT_NE(NotesOf("StoredBackupKept").find("another namespace"), std::string::npos);
}

TEST_F(RecreatedBackupTest, ItsRecreatedPodIsReplaced) {
  PutBackup("monday");
  Run(backups_, "monday");
  api_.Mutate(resources::kPods, {"default", "monday-1"},
              [](Json& pod) { pod["metadata"].erase("ownerReferences"); });
  api_.Put(resources::kEtcdBackups, Export("monday"));
  Run(backups_, "monday");
  EXPECT_EQ(kube::ControllerUid(api_.Peek(resources::kPods, {"default", "monday-1"})),
            kube::Uid(Backup("monday")));
}

TEST_F(RecreatedBackupTest, ItCountsForAClusterThatHasANewUid) {
  PutBackup("monday");
  Complete("monday");
  const auto backup = api::FromJson<api::EtcdBackup>(Backup("monday")).value();
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.meta.uid = cluster_uid_;
  const std::string identity = api::MakeIdentityRecord(cluster, cluster_uid_);
  cluster.meta.uid = "new";
  EXPECT_EQ(backup::SummarizeCluster({backup}, cluster, true).last.last_successful_name, "");
  cluster.meta.annotations[std::string(api::kAnnotationIdentity)] = identity;
  EXPECT_EQ(backup::SummarizeCluster({backup}, cluster, true).last.last_successful_name, "monday");
}

TEST_F(RecreatedBackupTest, BackupsOfAnEarlierClusterAreAWarningThatNamesTheRestore) {
  PutBackup("first");
  Run(backups_, "first");
  Json report = Json::parse(kDone);
  report["earlierClusterBackup"] = "default/a/old/20251231T000000Z-900";
  EndPod("first-1", true, report.dump());
  Run(backups_, "first");
  EXPECT_EQ(Of("first", "earlierClusterBackup"), "default/a/old/20251231T000000Z-900");
  EXPECT_NE(NotesOf("EarlierClusterFound")
                .find("kubectl quorate restore a --store s --path default/a/old\n"),
            std::string::npos);
}

}  // namespace
}  // namespace quorate::op::controllers
