#include "operator/model/abandoned_backups.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/api/names.h"
#include "tests/operator/api/history_edits.h"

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
  backup.status.cluster_uid = "u";
  if (hour == 5) backup.status.timeline = "t1";
  backup.status.completion_time = At(hour);
  backup.status.revision = std::int64_t{100} * hour;
  backup.status.location = std::string("db/a/") + name;
  return backup;
}

// The first cluster had the id 1. A mistake was made in its third hour, and a backup kept it.
const std::vector<EtcdBackup> kBackups = {Good("one", "1", 1), Good("two", "1", 2),
                                          Good("mistake", "1", 3), Good("before", "1", 4),
                                          Good("fresh", "2", 5)};

std::vector<std::string> GivenUpIn(const std::string& record,
                                   std::vector<model::Timeline> forks = {}) {
  EtcdCluster cluster;
  cluster.meta.uid = "u";
  if (!record.empty()) {
    cluster.meta.annotations["quorate.dev/incarnation"] = record;
  }
  model::History history = model::HistoryOf(cluster);
  for (model::Timeline& fork : forks) {
    fork.id = "t" + std::to_string(history.timelines.size() + 1);
    fork.parent = model::CurrentTimelineId(history);
    fork.start = FormatTime(At(4));
    history.timelines.push_back(fork);
  }
  model::Apply(cluster, model::WriteHistory(history));
  const model::AbandonedBackups given_up(cluster, kBackups);
  std::vector<std::string> names;
  for (const EtcdBackup& backup : kBackups) {
    if (given_up.Has(backup)) names.push_back(backup.meta.name);
  }
  return names;
}

model::Timeline RestoreOf(const char* source, std::int64_t revision, const char* timeline = "") {
  return {.cause = "Restore",
          .branch_revision = revision,
          .source = source,
          .source_timeline = timeline};
}

TEST(AbandonedBackupsTest, WithoutARestoreNoBackupIsAbandoned) {
  EXPECT_THAT(GivenUpIn(""), IsEmpty());
}

TEST(AbandonedBackupsTest, BackupsAfterTheRestorePointAreAbandoned) {
  for (const char* timeline : {"initial", ""}) {  // release 0.3 recorded none
    EXPECT_THAT(GivenUpIn(R"({"past": ["1"]})", {RestoreOf("db/a/two", 200, timeline)}),
                ElementsAre("mistake", "before"));
  }
}

TEST(AbandonedBackupsTest, WithoutTimelinesOnlyTheRestoredBackupIsKnownToBeKept) {
  for (const std::string source :
       {R"({"backupRef": "two"})", R"({"path": "db/a/two", "storeRef": "s"})",
        R"({"path": "db/a/two", "storeRef": "far"})"}) {
    EXPECT_THAT(GivenUpIn(R"({"past": ["1"], "source": )" + source + "}"),
                ElementsAre("one", "mistake", "before"));
  }
}

TEST(AbandonedBackupsTest, ARestorePointInTheArchiveIsLaterThanItsBackup) {
  EXPECT_THAT(GivenUpIn(R"({"past": ["1"]})", {RestoreOf("db/a/one", 350)}), ElementsAre("before"));
}

TEST(AbandonedBackupsTest, ASecondRestoreKeepsWhatItsSourceInherited) {
  const auto after = [](const model::Timeline& second) {
    return GivenUpIn(R"({"past": ["1", "2"]})", {RestoreOf("db/a/two", 200, "initial"), second});
  };
  EXPECT_THAT(after(RestoreOf("db/a/fresh", 500, "t1")), ElementsAre("mistake", "before"));
  EXPECT_THAT(after(RestoreOf("db/a/before", 400, "initial")), ElementsAre("fresh"));
  EXPECT_THAT(after(RestoreOf("db/other/one", 900, "initial")), testing::SizeIs(5));
}

TEST(AbandonedBackupsTest, TheBackupsOfAnUndoneRecoveryAreAbandoned) {
  const model::Timeline recovery{.cause = "QuorumRecovery"};
  const model::Timeline undo{.cause = "UndoRecovery"};
  EXPECT_THAT(GivenUpIn("", {recovery}), IsEmpty());
  EXPECT_THAT(GivenUpIn("", {recovery, undo}), ElementsAre("fresh"));
  EXPECT_THAT(GivenUpIn("", {recovery, undo, undo}), IsEmpty());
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
