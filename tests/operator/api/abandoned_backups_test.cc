#include "operator/model/abandoned_backups.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/api/names.h"

namespace quorate::op::api {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

Time At(int hour) {
  return Time(std::chrono::hours(hour));
}

EtcdBackup Good(const char* name, const char* cluster_id, int hour) {
  EtcdBackup backup;
  backup.meta.name = name;
  backup.spec.store_ref.name = "s";
  backup.spec.copy_store_ref = LocalRef{"far"};
  backup.status.phase = BackupPhase::kCompleted;
  backup.status.cluster_id = cluster_id;
  backup.status.completion_time = At(hour);
  backup.status.revision = std::int64_t{100} * hour;
  backup.status.location = std::string("db/a/") + name;
  return backup;
}

// The first cluster had the id 1. A mistake was made in its third hour, and a backup kept it.
const std::vector<EtcdBackup> kBackups = {Good("one", "1", 1), Good("two", "1", 2),
                                          Good("mistake", "1", 3), Good("before", "1", 4),
                                          Good("fresh", "2", 5)};

std::vector<std::string> GivenUpIn(const std::string& record) {
  EtcdCluster cluster;
  if (!record.empty()) {
    cluster.meta.annotations["quorate.dev/incarnation"] = record;
  }
  const model::AbandonedBackups given_up(cluster, kBackups);
  std::vector<std::string> names;
  for (const EtcdBackup& backup : kBackups) {
    if (given_up.Has(backup)) names.push_back(backup.meta.name);
  }
  return names;
}

TEST(AbandonedBackupsTest, WithoutARestoreNoBackupIsAbandoned) {
  EXPECT_THAT(GivenUpIn(""), IsEmpty());
}

TEST(AbandonedBackupsTest, BackupsAfterTheRestorePointAreAbandoned) {
  EXPECT_THAT(GivenUpIn(R"({"past": ["1"], "source": {"backupRef": "two"}})"),
              ElementsAre("mistake", "before"));
  for (const std::string store : {"s", "far"}) {  // the second one has the same backups
    EXPECT_THAT(GivenUpIn(R"({"past": ["1"], "source": {"path": "db/a/two", "storeRef": ")" +
                          store + R"("}})"),
                ElementsAre("mistake", "before"));
  }
}

TEST(AbandonedBackupsTest, ARestorePointInTheArchiveIsLaterThanItsBackup) {
  EXPECT_THAT(GivenUpIn(R"({"past": ["1"],
                            "source": {"backupRef": "one", "time": "1970-01-01T02:30:00Z"}})"),
              ElementsAre("mistake", "before"));
  EXPECT_THAT(GivenUpIn(R"({"past": ["1"],
                            "source": {"storeRef": "s", "path": "db/a", "revision": 350}})"),
              ElementsAre("before"));
}

TEST(AbandonedBackupsTest, TheBackupsOfAnUndoneRestoreAreAbandoned) {
  EXPECT_THAT(GivenUpIn(R"({"past": ["2"]})"), ElementsAre("fresh"));
}

TEST(AbandonedBackupsTest, IfTheRestorePointIsUnknownAllEarlierBackupsAreAbandoned) {
  EXPECT_THAT(GivenUpIn(R"({"past": ["1"], "source": {"backupRef": "deleted"}})"),
              ElementsAre("one", "two", "mistake", "before"));
}

}  // namespace
}  // namespace quorate::op::api
