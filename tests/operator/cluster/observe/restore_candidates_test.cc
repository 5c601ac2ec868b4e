// A cluster was restored in place because of a mistake, and then lost all its data.
#include "operator/cluster/observe/restore_candidates.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "operator/api/names.h"
#include "operator/kube/client.h"
#include "operator/kube/resource.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"

namespace quorate::op::observe {
namespace {

using kube::Json;
using ::testing::Contains;
using ::testing::ElementsAre;
namespace resources = kube::resources;

class RestoreCandidatesTest : public testing::Test {
 protected:
  RestoreCandidatesTest() {
    desired_.cluster.meta.name = "a";
    desired_.cluster.meta.namespace_name = "default";
    desired_.cluster.meta.uid = "u";
    observed_.annotated_cluster_id = "2";
    observed_.slots.emplace_back();
  }
  void MakeBackup(const std::string& name, const char* cluster_id) {
    const kube::ObjectRef ref{"default", name};
    Json backup = kube::MakeObject(resources::kEtcdBackups, ref);
    backup["spec"] = {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}};
    api_.Put(resources::kEtcdBackups, backup);
    clock_.Advance(std::chrono::hours(1));
    api_.Mutate(resources::kEtcdBackups, ref, [&](Json& object) {
      object["status"] = {
          {"phase", "Completed"},    {"clusterUID", "u"},
          {"clusterID", cluster_id}, {"completionTime", kube::FormatTime(clock_.WallNow())},
          {"location", "a/" + name}, {"verification", {{"phase", "Passed"}, {"mode", "Restore"}}}};
    });
  }
  std::vector<std::string> Offered() {
    const auto found = FindRestoreCandidates(desired_, observed_, reader_);
    EXPECT_TRUE(found.ok()) << found.error().message;
    std::vector<std::string> names;
    for (const plan::RestoreCandidate& backup : found->backups) {
      names.push_back(backup.name + (backup.given_up ? " (given up)" : ""));
    }
    return names;
  }

  sim::Clock clock_;
  sim::KubeApi api_{clock_, 1};
  kube::Client reader_{api_, clock_, {}};
  plan::Desired desired_;
  plan::Observed observed_;
};

TEST_F(RestoreCandidatesTest, TheStateWithTheMistakeIsOfferedLast) {
  MakeBackup("monday", "1");
  MakeBackup("tuesday", "1");
  MakeBackup("restore-before", "1");
  desired_.cluster.meta.annotations["quorate.dev/incarnation"] =
      R"({"past": ["1"], "source": {"backupRef": "monday"}})";
  EXPECT_THAT(Offered(), ElementsAre("monday", "restore-before (given up)", "tuesday (given up)"));
  MakeBackup("wednesday", "2");
  EXPECT_THAT(Offered(), ElementsAre("wednesday", "monday", "restore-before (given up)",
                                     "tuesday (given up)"));
}

TEST_F(RestoreCandidatesTest, TheBackupThatTheUserNamesIsFoundHoweverOldItIs) {
  for (int day = 1; day < 10; ++day) MakeBackup("day-" + std::to_string(day), "2");
  EXPECT_THAT(Offered(), ElementsAre("day-9", "day-8", "day-7", "day-6", "day-5"));
  desired_.cluster.meta.annotations[std::string(api::kAnnotationRecover)] = "day-2";
  EXPECT_THAT(Offered(), Contains("day-2"));
}

// The first loss was restored from a backup and the archive. No backup has followed yet.
TEST_F(RestoreCandidatesTest, AfterASecondLossAllDataOfTheFirstRestoreIsOffered) {
  MakeBackup("monday", "1");
  MakeBackup("tuesday", "1");
  desired_.cluster.meta.annotations["quorate.dev/incarnation"] =
      R"({"past": ["1"], "restores": ["r1"], "source": {"backupRef": "monday", "revision": 613}})";
  desired_.cluster.meta.annotations[std::string(api::kAnnotationRecover)] = "monday";
  const auto found = FindRestoreCandidates(desired_, observed_, reader_);
  ASSERT_TRUE(found.ok()) << found.error().message;
  EXPECT_EQ(found->backups.at(0).name, "monday");
  EXPECT_EQ(found->backups.at(0).archived_until_revision, 613);
  EXPECT_EQ(found->restore, "a-2-from-monday") << "a-from-monday is the finished one";
}

TEST_F(RestoreCandidatesTest, ABackupThatTheArchiveContinuesComesBeforeANewerOneElsewhere) {
  desired_.cluster.spec.archive = api::ArchiveSpec{{"s"}};
  api::LastBackupStatus& known = desired_.cluster.status.backup;
  MakeBackup("monday", "2");
  known.first_recoverable_time = std::chrono::floor<std::chrono::seconds>(clock_.WallNow());
  known.latest_recoverable_time = *known.first_recoverable_time + std::chrono::hours(5);
  known.archived_revision = 1633;
  MakeBackup("elsewhere", "2");
  api_.Mutate(resources::kEtcdBackups, {"default", "elsewhere"},
              [](Json& object) { object["spec"]["storeRef"]["name"] = "far"; });
  MakeBackup("damaged", "2");
  api_.Mutate(resources::kEtcdBackups, {"default", "damaged"},
              [](Json& object) { object["status"]["verification"]["phase"] = "Failed"; });
  EXPECT_THAT(Offered(), ElementsAre("monday", "elsewhere", "damaged"));
  EXPECT_EQ(
      FindRestoreCandidates(desired_, observed_, reader_)->backups.at(0).archived_until_revision,
      1633);
}

TEST_F(RestoreCandidatesTest, AnOutdatedBaseBackupIsLeftToTheUser) {
  MakeBackup("base", "2");
  api_.Mutate(resources::kEtcdBackups, {"default", "base"},
              [](Json& object) { object["metadata"]["labels"]["quorate.dev/base-backup"] = "a"; });
  EXPECT_EQ(FindRestoreCandidates(desired_, observed_, reader_)->backups.at(0).caveat, "");
  MakeBackup("nightly", "2");
  EXPECT_EQ(FindRestoreCandidates(desired_, observed_, reader_)->backups.at(1).caveat,
            "nightly is newer");
}

// The members and the first store were in the same place, and are lost together.
class LostStoreTest : public RestoreCandidatesTest {
 protected:
  LostStoreTest() {
    api::ArchiveSpec archive{{"s"}};
    archive.copy_store_ref = api::LocalRef{"far"};
    desired_.cluster.spec.archive = archive;
    MakeBackup("b", "2");
    api_.Mutate(resources::kEtcdBackups, {"default", "b"}, [](Json& object) {
      object["spec"]["copyStoreRef"] = {{"name", "far"}};
      object["status"]["copy"] = {{"phase", "Completed"}};
    });
    const api::Time made = std::chrono::floor<std::chrono::seconds>(clock_.WallNow());
    api::LastBackupStatus& known = desired_.cluster.status.backup;
    known.first_recoverable_time = made;
    known.latest_copied_time = made + std::chrono::minutes(9);
    known.latest_recoverable_time = made + std::chrono::minutes(10);
  }
  void SetReady(const char* status, const char* reason) {
    api_.Mutate(resources::kEtcdBackupStores, {"default", "s"}, [&](Json& store) {
      store["status"]["conditions"] =
          Json::array({{{"type", "Ready"}, {"status", status}, {"reason", reason}}});
    });
  }
  plan::RestoreCandidate Found() {
    return FindRestoreCandidates(desired_, observed_, reader_)->backups.at(0);
  }
};

TEST_F(LostStoreTest, TheArchiveContinuesAsFarAsAStoreHasIt) {
  const api::LastBackupStatus& known = desired_.cluster.status.backup;
  EXPECT_EQ(Found().archived_until, known.latest_copied_time) << "the first store is gone";
  EXPECT_EQ(Found().caveat, "");
  Json store = kube::MakeObject(resources::kEtcdBackupStores, {"default", "s"});
  store["spec"]["pvc"]["claimName"] = "backups";
  api_.Put(resources::kEtcdBackupStores, store);
  SetReady("True", "Checked");
  EXPECT_EQ(Found().archived_until, known.latest_recoverable_time);
  SetReady("False", "StoreUnreachable");
  EXPECT_EQ(Found().archived_until, known.latest_copied_time);
  EXPECT_EQ(Found().caveat, "EtcdBackupStore s is unreachable; it has all changes up to " +
                                api::FormatTime(*known.latest_recoverable_time));
  SetReady("False", "BucketNotFound");
  EXPECT_EQ(Found().caveat, "");
}

}  // namespace
}  // namespace quorate::op::observe
