// What happens to a stored backup when its EtcdBackup is deleted.
#include "operator/api/names.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

TEST_F(BackupTest, TheStoredBackupIsDeletedBeforeItsObject) {
  PutBackup("b");
  Run(backups_, "b");
  EndPod("b-1", true, kDone);
  Run(backups_, "b");
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  EXPECT_FALSE(Backup("b").is_null());
  Run(backups_, "b");
  const std::string command = CommandOf("b-delete");
  EXPECT_NE(command.find("\"delete\""), std::string::npos) << command;
  EXPECT_NE(command.find("\"default/a/u/20260101T000000Z-7\""), std::string::npos);
  EndPod("b-delete", true, R"({})");
  Run(backups_, "b");
  EXPECT_TRUE(Backup("b").is_null());
}

TEST_F(BackupTest, AFailedRemovalIsRetriedLater) {
  PutBackup("b");
  Run(backups_, "b");
  EndPod("b-1", true, kDone);
  Run(backups_, "b");
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");
  EndPod("b-delete", false, R"({"reason":"AccessDenied","message":"403"})");
  ASSERT_TRUE(backups_.Reconcile({"default", "b"}).ok());
  clock_.Advance(std::chrono::minutes(6));
  Run(backups_, "b");
  EndPod("b-delete", true, R"({})");
  Run(backups_, "b");
  EXPECT_TRUE(Backup("b").is_null());
}

TEST_F(BackupTest, ARetainedBackupIsDeletedAtOnceAndStaysInTheStore) {
  PutBackup("b", "Retain");
  Run(backups_, "b");
  EndPod("b-1", true, kDone);
  Run(backups_, "b");
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  EXPECT_TRUE(Backup("b").is_null());
}

// Every rejected pod used to count as a terminating namespace, so the EtcdBackup was deleted and
// the stored backup stayed.
TEST_F(BackupTest, ARejectedRemovalIsRetriedAndReported) {
  PutBackup("b");
  Complete("b");
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  RefusePods(true);
  EXPECT_EQ(Run(backups_, "b"), std::chrono::seconds(30));
  EXPECT_FALSE(Backup("b").is_null());
  EXPECT_NE(NotesOf("BackupNotRemoved").find("create pods default/b-delete: injected"),
            std::string::npos);
  RefusePods(false);
  Run(backups_, "b");
  EndPod("b-delete", true, "{}");
  Run(backups_, "b");
  EXPECT_TRUE(Backup("b").is_null());
}

// A terminating namespace accepts no events.
TEST_F(BackupTest, ATerminatingNamespaceIsNotBlockedAndLeftoversAreReported) {
  api_.Put(resources::kNamespaces, kube::MakeObject(resources::kNamespaces, {"", "team"}));
  Json store = kube::MakeObject(resources::kEtcdBackupStores, {"team", "s"});
  store["spec"]["s3"] = {{"bucket", "bucket"}, {"prefix", "p"}};
  api_.Put(resources::kEtcdBackupStores, store);
  Json backup = kube::MakeObject(resources::kEtcdBackups, {"team", "b"});
  backup["metadata"]["finalizers"] = Json::array({std::string(api::kBackupFinalizer)});
  backup["spec"] = {
      {"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}, {"deletionPolicy", "Delete"}};
  api_.Put(resources::kEtcdBackups, backup);
  const ObjectRef ref{"team", "b"};
  api_.Mutate(resources::kEtcdBackups, ref, [](Json& object) {
    object["status"] = {{"phase", "Completed"}, {"location", "team/a/u/7"}};
  });
  api_.Delete(resources::kEtcdBackups, ref);
  api_.Mutate(resources::kNamespaces, {"", "team"},
              [](Json& ns) { ns["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z"; });
  ASSERT_TRUE(backups_.Reconcile(ref).ok());
  EXPECT_TRUE(api_.Peek(resources::kEtcdBackups, ref).is_null());
  EXPECT_NE(NotesOf("BackupLeftBehind").find("s3://bucket/p/team/a/u/7 was not deleted"),
            std::string::npos);
}

// kubectl delete crd etcdbackups.quorate.dev deletes every EtcdBackup, which used to empty the
// stores.
TEST_F(BackupTest, DeletingTheCrdLeavesEveryBackupInItsStore) {
  PutBackup("b");
  Complete("b");
  sim::KubeApi::Fault going;
  going.method = "POST";
  going.target_part = "/etcdbackups";
  going.status = 405;
  going.reason = "MethodNotAllowed";
  going.times = 100;
  api_.Inject(going);
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");
  EXPECT_TRUE(Backup("b").is_null());
  EXPECT_TRUE(Names(resources::kPods).empty()) << "nothing deletes what is stored";
  EXPECT_NE(NotesOf("BackupLeftBehind").find("20260101T000000Z-7 was not deleted"),
            std::string::npos);
}

TEST_F(BackupTest, ABackupStaysWhileRbacHidesWhetherItsCrdIsBeingDeleted) {
  PutBackup("b");
  Complete("b");
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  std::string refusal = R"(User "operator" cannot create resource "etcdbackups")";
  api_.SetAdmission([&](const kube::Resource& resource, const Json& object) {
    return resource == resources::kEtcdBackups && kube::Uid(object).empty() ? refusal : "";
  });
  EXPECT_FALSE(backups_.Reconcile({"default", "b"}).ok());
  EXPECT_TRUE(Names(resources::kPods).empty());

  refusal = "exceeded quota: objects";
  Run(backups_, "b");
  EXPECT_EQ(Names(resources::kPods).size(), 1U);
}

TEST_F(BackupTest, AStoreThatIsGoneLeavesTheBackupBehindAndSaysWhere) {
  PutBackup("b");
  Complete("b");
  api_.Remove(resources::kEtcdBackupStores, {"default", "s"});
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");
  EXPECT_TRUE(Backup("b").is_null());
  EXPECT_NE(
      NotesOf("BackupLeftBehind")
          .find(
              "the stored backup at s3://bucket/p/default/a/u/20260101T000000Z-7 was not deleted"),
      std::string::npos);
}

// In the first release, runs that started in the same second shared one folder.
TEST_F(BackupTest, AFolderThatAnotherBackupUsesIsKept) {
  for (const char* name : {"b", "c"}) {
    PutBackup(name);
    Complete(name);
  }
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");
  EXPECT_TRUE(Backup("b").is_null());
  EXPECT_TRUE(Names(resources::kPods).empty());
  EXPECT_NE(NotesOf("StoredBackupKept").find("EtcdBackup c refers to the same"), std::string::npos);
  api_.Delete(resources::kEtcdBackups, {"default", "c"});
  Run(backups_, "c");
  EXPECT_NE(CommandOf("c-delete"), "") << "it is deleted with the last EtcdBackup";
}

// deletionPolicy may change at any time. Only backups that were created with Delete used to get a
// finalizer.
TEST_F(BackupTest, APolicyThatIsChangedToDeleteTakesEffect) {
  PutBackup("b", "Retain");
  Complete("b");
  api_.Mutate(resources::kEtcdBackups, {"default", "b"},
              [](Json& object) { object["spec"]["deletionPolicy"] = "Delete"; });
  Run(backups_, "b");
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");
  EXPECT_NE(CommandOf("b-delete").find("20260101T000000Z-7"), std::string::npos);
}

// The cluster, which names the image, was deleted before the EtcdBackup.
TEST_F(BackupTest, WithoutARecordedImageTheRemovalUsesTheOperatorsImage) {
  PutBackup("b", "Retain");
  Complete("b");
  api_.Remove(resources::kEtcdClusters, {"default", "a"});
  api_.Mutate(resources::kEtcdBackups, {"default", "b"},
              [](Json& object) { object["spec"]["deletionPolicy"] = "Delete"; });
  Run(backups_, "b");
  ASSERT_EQ(kube::Annotation(Backup("b"), "quorate.dev/image"), "");
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");
  const Json pod = api_.Peek(resources::kPods, {"default", "b-delete"});
  ASSERT_FALSE(pod.is_null());
  const std::string image = kube::Text(pod, "/spec/containers/0/image");
  EXPECT_TRUE(image.starts_with("registry/quorate:")) << image;
  EXPECT_GT(image.size(), std::string("registry/quorate:").size()) << "it has a tag";
}

TEST_F(BackupTest, ARunThatEndedUnnoticedIsRemovedToo) {
  PutBackup("b");
  Run(backups_, "b");
  EndPod("b-1", true, kDone);
  api_.Delete(resources::kEtcdBackups, {"default", "b"});
  Run(backups_, "b");
  EXPECT_NE(CommandOf("b-delete").find("20260101T000000Z-7"), std::string::npos);
}

}  // namespace
}  // namespace quorate::op::controllers
