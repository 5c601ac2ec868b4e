// "Verified" follows the store, the archive and what restores find.
#include <gmock/gmock.h>

#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/backup_summary.h"
#include "operator/controllers/backup/base_backup_controller.h"
#include "operator/controllers/listing.h"
#include "tests/operator/controllers/backup_fixture.h"

namespace quorate::op::controllers {
namespace {

using testing::HasSubstr;

constexpr const char* kReplayed = R"({"location":"default/a/u/20260101T000000Z-7","revision":90,
  "contentHash":"9","restoredUntil":"2026-01-02T00:00:00.5Z","restoreSeconds":"4.2"})";
constexpr const char* kBadBytes = R"({"reason":"BackupDamaged","message":"bad checksum"})";

class RestorableTest : public BackupTest {
 protected:
  void Patch(const kube::Resource& resource, const std::string& name, const char* patch) {
    api_.Mutate(resource, {"default", name},
                [&](Json& object) { object.merge_patch(Json::parse(patch)); });
    Settle();
  }
  void Create(const kube::Resource& resource, const std::string& name, const char* content) {
    api_.Put(resource, Make(resource, name));
    Patch(resource, name, content);
  }
  void PatchStore(const char* patch) { Patch(resources::kEtcdBackupStores, "s", patch); }
  void Encrypt() {
    Create(resources::kSecrets, "sealing", R"({"data":{"k1":"b2xk","k2":"bmV3"}})");
    PatchStore(R"({"spec":{"encryption":{"secretRef":{"name":"sealing"},"key":"k1"}}})");
  }
  void Schedule() {
    Create(resources::kEtcdBackupSchedules, "n", R"({"spec":{"clusterRef":{"name":"a"},
        "storeRef":{"name":"s"},"schedule":"0 3 * * *","verification":{"mode":"Restore"}}})");
    Patch(resources::kEtcdClusters, "a", R"({"spec":{"archive":{"storeRef":{"name":"s"}}}})");
  }
  void TakeVerified() {
    PutBackup("b");
    Patch(resources::kEtcdBackups, "b", R"({"spec":{"verify":"Restore"}})");
    End("b-1", kDone);
    End("b-verify-1", kDone);
    clock_.Advance(std::chrono::hours(48));
    ASSERT_EQ(Summary().last.last_verified_name, "b");
  }
  void End(const std::string& pod, const std::string& report) {
    EndPod(pod, report != kBadBytes, report);
    Settle();
    clock_.Advance(std::chrono::minutes(2));
    Settle();
  }
  void Settle() {
    for (int round = 0; round < 2; ++round) {
      Run(stores_, "s");
      for (const std::string& name : Names(resources::kEtcdBackups)) Run(backups_, name);
      const api::LastBackupStatus last = Summary().last;
      api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [&](Json& cluster) {
        cluster["status"]["backup"] = {{"lastSuccessfulName", last.last_successful_name},
                                       {"lastVerifiedName", last.last_verified_name}};
      });
    }
  }
  api::EtcdCluster Cluster() {
    return api::FromJson<api::EtcdCluster>(api_.Peek(resources::kEtcdClusters, {"default", "a"}))
        .value();
  }
  std::vector<api::EtcdBackup> Backups() {
    return ListObjects<api::EtcdBackup>(client_, resources::kEtcdBackups, "default").value();
  }
  status::BackupSummary Summary() { return backup::SummarizeCluster(Backups(), Cluster(), true); }
  void ExpectWithdrawn(const std::string& reason) {
    EXPECT_EQ(Of("b", "verification/phase") + " " + Of("b", "verification/reason"),
              "Failed " + reason);
    EXPECT_EQ(Summary().last.last_verified_name, "");
    EXPECT_FALSE(Summary().last.newest_restorable_time);
    EXPECT_THAT(Summary().problem, HasSubstr("backup b cannot be restored"));
  }
  // Completes and verifies the base backup that the operator takes now; false if it takes none.
  bool TakesBaseBackup() {
    backup::ArchiveReports reports;
    backup::BaseBackupController bases(Context{client_, client_, clock_, events_}, reports);
    clock_.Advance(std::chrono::minutes(20));
    Run(bases, "a");
    for (const api::EtcdBackup& base : Backups()) {
      if (base.status.completion_time) continue;
      Settle();
      End(base.meta.name + "-1", kDone);
      End(base.meta.name + "-verify-1", kDone);
      return true;
    }
    return false;
  }
};

TEST_F(RestorableTest, EncryptionWithdrawsTheWordAndIsFollowedByOneBackup) {
  TakeVerified();
  EXPECT_FALSE(TakesBaseBackup());
  Encrypt();
  ExpectWithdrawn("NotEncrypted");
  EXPECT_TRUE(TakesBaseBackup());
  EXPECT_FALSE(TakesBaseBackup());
  EXPECT_EQ(Summary().problem, "");
  PatchStore(R"({"spec":{"encryption":{"allowUnencrypted":true}}})");
  EXPECT_EQ(Of("b", "verification/phase"), "Passed");
}

TEST_F(RestorableTest, ABaseBackupIsCopiedWhereAScheduleOfItsStoreCopies) {
  Create(resources::kEtcdBackupStores, "far", R"({"spec":{"pvc":{"claimName":"far"}}})");
  Create(resources::kEtcdBackupStores, "other", R"({"spec":{"pvc":{"claimName":"other"}}})");
  Create(resources::kEtcdBackupSchedules, "m", R"({"spec":{"clusterRef":{"name":"a"},
      "storeRef":{"name":"far"},"copyStoreRef":{"name":"other"},"schedule":"0 3 * * *"}})");
  Create(resources::kEtcdBackupSchedules, "n", R"({"spec":{"clusterRef":{"name":"a"},
      "storeRef":{"name":"s"},"copyStoreRef":{"name":"far"},"schedule":"0 3 * * *"}})");
  TakeVerified();
  Encrypt();
  ASSERT_TRUE(TakesBaseBackup());
  for (const api::EtcdBackup& backup : Backups()) {
    if (backup.meta.name == "b") continue;
    EXPECT_EQ(backup.spec.copy_store_ref, api::LocalRef{"far"});
  }
}

TEST_F(RestorableTest, EveryWayToLoseTheKeyWithdrawsTheWord) {
  Encrypt();
  TakeVerified();
  const auto lose = [&](const char* patch) {
    Patch(resources::kSecrets, "sealing", patch);
    ExpectWithdrawn("KeyMissing");
    EXPECT_THAT(backup::FindMissingKey(client_, Cluster(), Backups()).value(), HasSubstr("key k1"));
    Patch(resources::kSecrets, "sealing", R"({"data":{"k1":"b2xk"}})");
    EXPECT_EQ(Summary().last.last_verified_name, "b");
  };
  lose(R"({"data":{"k1":null}})");
  lose(R"({"data":{"k1":"bmV3"}})");
  PatchStore(R"({"spec":{"encryption":{"key":"k2"}}})");
  EXPECT_EQ(Summary().problem, "") << "a rotation keeps the old key";
  lose(R"({"data":{"k1":null}})");
  api_.Remove(resources::kSecrets, {"default", "sealing"});
  Settle();
  ExpectWithdrawn("KeyMissing");
  EXPECT_FALSE(TakesBaseBackup()) << "the store cannot be used";
  PatchStore(R"({"spec":{"encryption":null}})");
  ExpectWithdrawn("KeyMissing");
}

// The backups counted as verified, but no pod that reads them could start.
TEST_F(RestorableTest, OnlyANewBackupNeedsTheKeyUnderItsName) {
  Encrypt();
  TakeVerified();
  Patch(resources::kSecrets, "sealing", R"({"data":{"k1":null,"found":"b2xk"}})");
  EXPECT_EQ(Summary().last.last_verified_name, "b");

  backup::JobRunner jobs(Context{client_, client_, clock_, events_, "registry/quorate"});
  auto spec = jobs.MakeSpec(api::ToJson(Cluster()), "reader", nullptr);
  spec.command = {"resolve", "default/a"};
  EXPECT_TRUE(jobs.Start(spec, "s").value().exists());
  PatchStore(R"({"metadata":{"annotations":{"quorate.dev/list":"1"}}})");
  backup::StoreController listing(Context{client_, client_, clock_, events_, "registry/quorate"});
  Run(listing, "s");
  EXPECT_THAT(CommandOf("s-list"), HasSubstr("catalog"));

  PutBackup("new");
  Settle();
  EXPECT_THAT(Of("new", "message"), HasSubstr("Secret sealing has no key k1"));
}

TEST_F(RestorableTest, AChangedPrefixWithdrawsTheWordUntilTheMovedBackupIsVerified) {
  TakeVerified();
  PatchStore(R"({"spec":{"s3":{"prefix":"q"}}})");
  ExpectWithdrawn("StoreMoved");
  Patch(resources::kEtcdBackups, "b", R"({"spec":{"verify":"None"}})");
  EXPECT_THAT(Summary().problem, HasSubstr("no longer points to s3://bucket/p"));
  Patch(resources::kEtcdBackups, "b", R"({"spec":{"verify":"Restore"}})");
  End("b-verify-1", kDone);
  EXPECT_EQ(Summary().last.last_verified_name, "b");
}

TEST_F(RestorableTest, AnUpgradeStartsNothingButLaterChangesAreNoticed) {
  TakeVerified();
  Patch(resources::kEtcdBackups, "b", R"({"status":{"storedWith":null}})");
  PatchStore(R"({"status":{"firstSettings":null}})");
  Schedule();
  EXPECT_FALSE(TakesBaseBackup());
  EXPECT_TRUE(Names(resources::kPods).empty());
  PatchStore(R"({"spec":{"s3":{"bucket":"other"}}})");
  ExpectWithdrawn("StoreMoved");
  EXPECT_TRUE(TakesBaseBackup());
}

TEST_F(RestorableTest, AChangeOfUsersIsFollowedByOneBackupWithoutAnArchive) {
  TakeVerified();
  const Json record{{"changed", kube::FormatTime(clock_.WallNow())}};
  api_.Mutate(resources::kEtcdClusters, {"default", "a"}, [&](Json& cluster) {
    cluster["metadata"]["annotations"]["quorate.dev/accounts"] = record.dump();
  });
  EXPECT_TRUE(TakesBaseBackup());
  EXPECT_FALSE(TakesBaseBackup());
}

TEST_F(RestorableTest, DamageThatARestoreFindsIsCheckedOnTheBackupAlone) {
  TakeVerified();
  Patch(resources::kEtcdBackups, "b", R"({"spec":{"verify":"None"}})");
  Create(resources::kEtcdRestores, "r", R"({"spec":{"source":{"backupRef":{"name":"b"}}},"status":{
      "phase":"Failed","completionTime":"2100-01-01T00:00:00Z",
      "conditions":[{"type":"Complete","status":"False","reason":"BackupDamaged"}]}})");
  EXPECT_EQ(Summary().last.last_verified_name, "");
  EXPECT_NE(Summary().problem, "");
  End("b-verify-2", kDone);
  EXPECT_EQ(Summary().last.last_verified_name, "b") << "the damage was in the archive";
  Patch(resources::kEtcdRestores, "r", R"({"status":{"completionTime":"2100-01-02T00:00:00Z"}})");
  End("b-verify-3", kBadBytes);
  api_.Remove(resources::kEtcdRestores, {"default", "r"});
  Settle();
  ExpectWithdrawn("BackupDamaged");
}

TEST_F(RestorableTest, AScheduleRestoresTheArchiveToThePresentEveryDay) {
  Schedule();
  TakeVerified();
  EXPECT_THAT(CommandOf("b-renew-1"), HasSubstr("--newest"));
  End("b-renew-1", kReplayed);
  EXPECT_EQ(Summary().last.verified_until, api::ParseTime("2026-01-02T00:00:00Z"));
  EXPECT_EQ(backup::FiguresOf(Summary(), Cluster()).restore_seconds, 5);
  EXPECT_TRUE(backup::FiguresOf(Summary(), Cluster()).restorable_unix_seconds);
  EXPECT_EQ(Of("b", "verification/contentHash"), "") << "it describes the backup alone";
  EXPECT_TRUE(Names(resources::kPods).empty());
  EXPECT_EQ(Run(backups_, "b"), std::chrono::hours(24) - std::chrono::minutes(2));
  clock_.Advance(std::chrono::hours(24));
  Patch(resources::kEtcdClusters, "a", R"({"spec":{"version":"0.3.0"}})");
  EXPECT_THAT(CommandOf("b-renew-1"), HasSubstr(R"(Z-7","--store=)")) << "0.3 has no --newest";
  EXPECT_EQ(Summary().last.last_verified_name, "b");
  for (const char* pod : {"b-renew-1", "b-renew-2", "b-verify-2"}) End(pod, kBadBytes);
  ExpectWithdrawn("BackupDamaged");
}

TEST_F(RestorableTest, ADamagedArchiveIsReportedAndDoesNotCondemnTheBackup) {
  Schedule();
  TakeVerified();
  for (const char* pod : {"b-renew-1", "b-renew-2"}) End(pod, kBadBytes);
  EXPECT_NE(Summary().problem, "");
  End("b-verify-2", kDone);
  EXPECT_EQ(Summary().last.last_verified_name, "b");
  EXPECT_EQ(Summary().reason, "ArchiveNotRestorable");
  ASSERT_TRUE(TakesBaseBackup());
  EXPECT_EQ(Summary().problem, "");
  const std::string base = Summary().last.last_verified_name;
  for (const char* pod : {"-renew-1", "-renew-2"}) End(base + pod, kBadBytes);
  End(base + "-verify-2", kDone);
  EXPECT_FALSE(TakesBaseBackup()) << "the last one did not help";
}

TEST_F(RestorableTest, AnEarlierClustersNewestPointStaysInTheStatus) {
  PutBackup("b");
  Settle();
  End("b-1", R"({"location":"default/a/u/x-1","revision":1,"newerRevision":"1000000338",
      "earlierClusterBackup":"default/a/old/x-307","newerTime":"2026-01-01T00:00:00.5Z"})");
  EXPECT_THAT(Summary().earlier_cluster, HasSubstr("revision 1000000338 at 2026-01-01T00:00:00Z"));
  PutBackup("c");
  Complete("c");
  EXPECT_EQ(Summary().earlier_cluster, "");
}

TEST(BackupWarningsTest, AreConditionsOfTheClusterOnlyWhileTheyHold) {
  plan::Desired desired;
  for (const bool holds : {true, false}) {
    status::BackupSummary summary;
    summary.earlier_cluster = summary.missing_key = holds ? "why" : "";
    desired.cluster.status = status::MakeStatus(desired, {}, {}, {}, summary, {});
    for (const char* type : {"EarlierClusterFound", "BackupKeyMissing"}) {
      EXPECT_EQ(status::IsTrue(desired.cluster.status.conditions, type), holds) << type;
    }
  }
}

TEST_F(RestorableTest, ABackupCarriesTheManifestsWithoutStateOrCredentials) {
  const auto manifests_of = [&](const std::string& name) {
    PutBackup(name);
    Run(backups_, name);
    const Json pod = api_.Peek(resources::kPods, {"default", name + "-1"});
    for (const Json& variable : pod["spec"]["containers"][0]["env"]) {
      if (variable["name"] == "QUORATE_MANIFESTS") return kube::Text(variable, "/value");
    }
    return std::string();
  };
  Schedule();
  Patch(resources::kEtcdClusters, "a", R"({"metadata":{"annotations":{"note":"hush",
      "quorate.dev/accounts":"{\"deletedUsers\":[\"eve\"],\"data\":\"hush\"}"}},
      "status":{"growth":{"size":"99Gi"}},"spec":{"bootstrap":{"adopt":false},"pod":{"spec":{
      "containers":[{"name":"proxy","args":["$(HOME)/"],
      "env":[{"name":"T","value":"hush"}]}]}}}})");
  Create(resources::kEtcdRoles, "app", R"({"spec":{"clusterRef":{"name":"a"}}})");
  Create(resources::kEtcdUsers, "app", R"({"spec":{"clusterRef":{"name":"a"}}})");
  Create(resources::kEtcdUsers, "hush", R"({"spec":{"clusterRef":{"name":"other"}}})");
  const std::string text = manifests_of("b");
  for (const char* word : {"hush", "bootstrap", "status", "uid"})
    EXPECT_THAT(text, testing::Not(HasSubstr(word)));
  for (const char* word : {R"(\"eve\")", "99Gi", "$$(HOME)", "env T"})
    EXPECT_THAT(text, HasSubstr(word));
  const Json list = Json::parse(text);
  std::string kinds;
  for (const Json& item : list["items"]) kinds += kube::Text(item, "/kind") + " ";
  EXPECT_EQ(kinds, "EtcdCluster EtcdBackupSchedule EtcdBackupStore EtcdRole EtcdUser ");

  api_.Mutate(resources::kEtcdUsers, {"default", "app"},
              [](Json& user) { user["spec"]["name"] = std::string(140'000, 'x'); });
  EXPECT_EQ(Json::parse(manifests_of("c"))["items"].size(), 4U);
  EXPECT_NE(NotesOf("ManifestsIncomplete"), "");
}

}  // namespace
}  // namespace quorate::op::controllers
