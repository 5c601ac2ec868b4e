// EtcdBackups that are created again without UID and status, as Velero restores them.
#include "controllers/outcome_record.h"
#include "operator/controllers/backup_fixture.h"

namespace quorate::controllers {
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

}  // namespace
}  // namespace quorate::controllers
