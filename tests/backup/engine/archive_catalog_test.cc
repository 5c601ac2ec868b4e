#include "backup/archive/archive_catalog.h"

#include <gmock/gmock.h>

#include <algorithm>

#include "backup/archive/archive_trim.h"
#include "backup/archive/restore_plan.h"

namespace quorate::backup {
namespace {

using std::chrono::seconds;

// Returns the time this many seconds after midnight.
snapshot::ArchiveTime AtSecond(int second) {
  return *snapshot::ParseArchiveTime("2026-12-24T00:00:00Z") + seconds(second);
}

archive::StoredSegment Stored(std::int64_t first, std::int64_t last, int from, int until,
                              const std::string& line = "segment") {
  return {std::make_shared<std::string>(line), first, last, AtSecond(from), AtSecond(until), 1};
}

std::string ShortKey(const archive::StoredSegment& segment) {
  return *segment.line_folder + "/" + std::to_string(segment.first);
}

Result<archive::RestorePlan> PlanFor(const std::vector<snapshot::Entry>& entries,
                                     const std::vector<archive::ArchiveLine>& lines,
                                     const archive::RestoreTarget& target) {
  return archive::ChooseRestorePlan({entries, lines}, target);
}

snapshot::Entry Backup(std::int64_t revision, int created) {
  snapshot::Entry entry;
  entry.location = "db/u/backup-" + std::to_string(revision);
  entry.manifest.cluster_id = "cafe";
  entry.manifest.revision = revision;
  entry.manifest.created = snapshot::ToText(AtSecond(created));
  return entry;
}

archive::ArchiveLine Line(std::vector<archive::StoredSegment> segments, std::uint32_t line = 1) {
  archive::ArchiveLine made;
  made.folder = "db/u";
  made.cluster = 0xcafe;
  made.line = line;
  made.segments = std::move(segments);
  return made;
}

std::vector<std::int64_t> Firsts(const archive::SegmentChain& run) {
  std::vector<std::int64_t> firsts;
  firsts.reserve(run.segments.size());
  for (const archive::StoredSegment& segment : run.segments) firsts.push_back(segment.first);
  return firsts;
}

TEST(SegmentChainTest, EndsAtTheFirstGap) {
  const archive::ArchiveLine line =
      Line({Stored(5, 9, 0, 10), Stored(10, 20, 10, 20), Stored(22, 30, 20, 30)});
  const auto run = archive::ChainFrom(line, 7, AtSecond(5));
  EXPECT_THAT(Firsts(run), testing::ElementsAre(5, 10));
  EXPECT_EQ(run.last, 20);
  EXPECT_EQ(run.until, AtSecond(20));
  EXPECT_EQ(archive::ChainFrom(line, 21, AtSecond(20)).last, 30)
      << "the archive starts immediately after the backup";
  EXPECT_EQ(archive::ChainFrom(line, 3, AtSecond(0)).last, 3);
}

// Two archivers were running.
TEST(SegmentChainTest, ChoosesAmongSegmentsThatOverlap) {
  const archive::ArchiveLine line =
      Line({Stored(5, 9, 0, 10), Stored(5, 12, 0, 12), Stored(8, 11, 2, 11), Stored(10, 14, 10, 14),
            Stored(13, 30, 12, 30)});
  const auto run = archive::ChainFrom(line, 9, AtSecond(10));
  EXPECT_THAT(Firsts(run), testing::ElementsAre(5, 13));
  EXPECT_EQ(run.last, 30);
}

TEST(RestorePlanTest, ChoosesTheNewestBackupBeforeTheTarget) {
  const std::vector<snapshot::Entry> entries = {Backup(5, 0), Backup(15, 12), Backup(40, 100)};
  const std::vector<archive::ArchiveLine> lines = {
      Line({Stored(5, 9, 0, 10), Stored(10, 30, 10, 30)})};
  EXPECT_EQ(PlanFor(entries, lines, {.revision = 14})->backup.manifest.revision, 5);
  EXPECT_EQ(PlanFor(entries, lines, {.revision = 15})->backup.manifest.revision, 15);
  EXPECT_EQ(PlanFor(entries, lines, {.time = AtSecond(11)})->backup.manifest.revision, 5);
  EXPECT_EQ(PlanFor(entries, lines, {.time = AtSecond(30)})->backup.manifest.revision, 15);
  const auto later = PlanFor(entries, lines, {.time = AtSecond(31)});
  ASSERT_FALSE(later.ok());
  EXPECT_EQ(later.error().message,
            "the archive does not reach 2026-12-24T00:00:31Z: after backup db/u/backup-15 it is "
            "complete up to revision 30 at 2026-12-24T00:00:30Z; if the cluster is running, its "
            "last changes may not be uploaded yet, so try again in a minute before you choose an "
            "earlier point");
  EXPECT_FALSE(PlanFor(entries, lines, {.revision = 31}).ok());
  EXPECT_FALSE(PlanFor(entries, lines, {.revision = 4}).ok());
  EXPECT_TRUE(PlanFor(entries, lines, {.revision = 40}).ok());
}

// Regression: the backup with the latest time was chosen, regardless of its cluster.
TEST(RestorePlanTest, LooksUpARevisionInOneHistory) {
  const std::vector<archive::ArchiveLine> lines = {Line({Stored(5, 60, 0, 60)}),
                                                   Line({Stored(31, 50, 100, 110)}, 2)};
  // The cluster was recovered at 100 from a member that ended at revision 30.
  const std::vector<snapshot::Entry> entries = {Backup(5, 0), Backup(40, 40), Backup(35, 105)};
  const auto both = PlanFor(entries, lines, {.revision = 50});
  EXPECT_EQ(both.error().code, Code::kAlreadyExists);
  EXPECT_THAT(both.error().message, testing::AllOf(testing::HasSubstr("db/u/backup-35"),
                                                   testing::HasSubstr("db/u/backup-40")));
  EXPECT_EQ(PlanFor(entries, lines, {.revision = 55})->backup.manifest.revision, 40)
      << "only the old history has it";
  const std::vector<snapshot::Entry> wrong_clock = {Backup(5, 50), Backup(20, 10)};
  EXPECT_EQ(PlanFor(wrong_clock, {lines[0]}, {.revision = 30})->backup.manifest.revision, 20);
}

TEST(RestorePlanTest, RefusesToChooseAmongSeveralClusters) {
  snapshot::Entry other = Backup(9, 10);
  other.location = "shop/u/backup-9";
  for (const archive::RestoreTarget& target :
       {archive::RestoreTarget{.revision = 9}, archive::RestoreTarget{.time = AtSecond(10)}}) {
    const auto plan = PlanFor({Backup(5, 0), other}, {}, target);
    ASSERT_FALSE(plan.ok());
    EXPECT_EQ(plan.error().message,
              "there are several clusters: db, shop; specify the folder of one of them");
  }
  // The cluster was deleted and re-created under the same name.
  other.location = "db/u2/backup-9";
  EXPECT_EQ(PlanFor({Backup(5, 0), other}, {}, {.revision = 9})->backup.location, other.location);
  EXPECT_EQ(
      PlanFor({Backup(9, 0), other}, {}, {.revision = 9}).error().message,
      "there are several clusters with revision 9: db/u, db/u2; specify the folder of one of them");
}

TEST(RestorePlanTest, AClockThatWasSetBackLeavesNoGap) {
  const std::vector<archive::ArchiveLine> lines = {
      Line({Stored(5, 9, 0, 50), Stored(10, 20, 50, 60), Stored(21, 30, 12, 20)})};
  const auto plan = PlanFor({Backup(5, 0)}, lines, {.time = AtSecond(15)});
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_THAT(Firsts(plan->chain), testing::ElementsAre(5, 10, 21));
}

TEST(RestorePlanTest, AnIdleClusterCanBeRestoredUpToItsHeartbeat) {
  archive::ArchiveLine line = Line({Stored(5, 9, 0, 10)});
  line.heartbeat = archive::Heartbeat{9, AtSecond(500)};
  EXPECT_TRUE(PlanFor({Backup(5, 0)}, {line}, {.time = AtSecond(500)}).ok());
  EXPECT_FALSE(PlanFor({Backup(5, 0)}, {line}, {.time = AtSecond(501)}).ok());
}

TEST(RestorePlanTest, ABackupDoesNotContinueInAnotherLine) {
  const std::vector<archive::ArchiveLine> lines = {Line({Stored(5, 9, 0, 10)}),
                                                   Line({Stored(8, 20, 100, 120)}, 2)};
  EXPECT_FALSE(PlanFor({Backup(7, 5)}, lines, {.revision = 15}).ok());
  EXPECT_TRUE(PlanFor({Backup(8, 101)}, lines, {.revision = 15}).ok());
}

// The cluster was rolled back to revision 90 at 200, and was idle until 400.
TEST(RestorePlanTest, ABackupBeforeTheFirstChangeOfALineBelongsToIt) {
  archive::ArchiveLine next = Line({Stored(91, 95, 400, 410)}, 2);
  next.heartbeat = archive::Heartbeat{95, AtSecond(500), AtSecond(200)};
  const std::vector<archive::ArchiveLine> lines = {Line({Stored(5, 100, 0, 100)}), next};
  const auto plan = PlanFor({Backup(90, 300)}, lines, {.time = AtSecond(410)});
  ASSERT_TRUE(plan.ok()) << plan.error().message;
  EXPECT_THAT(Firsts(plan->chain), testing::ElementsAre(91));
  EXPECT_EQ(archive::LineOf(lines, Backup(90, 95)), &lines[0]);
}

TEST(RecoveryRangesTest, JoinsBackupsThatTheArchiveConnects) {
  const std::vector<snapshot::Entry> entries = {Backup(5, 0), Backup(8, 5), Backup(40, 50),
                                                Backup(60, 90)};
  const std::vector<archive::ArchiveLine> lines = {
      Line({Stored(5, 30, 0, 30), Stored(38, 50, 45, 60)})};
  const auto ranges = archive::FindRecoveryRanges({entries, lines});
  ASSERT_EQ(ranges.size(), 3U);
  EXPECT_EQ(ranges[0].first, 5);
  EXPECT_EQ(ranges[0].last, 30);
  EXPECT_EQ(ranges[0].backups, 2U);
  EXPECT_EQ(ranges[1].first, 40);
  EXPECT_EQ(ranges[1].until, AtSecond(60));
  EXPECT_EQ(ranges[2].from, ranges[2].until) << "a backup alone";
}

std::vector<std::string> ExpiredKeys(const std::vector<snapshot::Entry>& entries,
                                     const std::vector<archive::ArchiveLine>& lines,
                                     snapshot::ArchiveTime now,
                                     std::chrono::milliseconds keep_for = {}) {
  std::vector<std::string> keys;
  for (const auto& segment : archive::ExpiredSegments({entries, lines}, now, keep_for)) {
    keys.push_back(ShortKey(segment));
  }
  return keys;
}

TEST(ExpiredSegmentsTest, KeepsWhatARestoreCouldNeed) {
  const snapshot::ArchiveTime later = AtSecond(0) + std::chrono::hours(48);
  const std::vector<archive::ArchiveLine> lines = {
      Line({Stored(5, 9, 0, 10), Stored(10, 30, 10, 30)})};
  EXPECT_THAT(ExpiredKeys({Backup(10, 11)}, lines, later), testing::ElementsAre("segment/5"));
  EXPECT_THAT(ExpiredKeys({Backup(9, 9), Backup(30, 30)}, lines, later), testing::IsEmpty());
  EXPECT_THAT(ExpiredKeys({}, lines, later), testing::IsEmpty());
  EXPECT_THAT(ExpiredKeys({Backup(10, 11)}, lines, AtSecond(60)), testing::IsEmpty())
      << "too young";
  snapshot::Entry unreadable = Backup(5, 0);
  unreadable.problem = "access denied";
  EXPECT_THAT(ExpiredKeys({unreadable, Backup(10, 11)}, lines, later), testing::IsEmpty());
  unreadable.location = "db/u/20261224T000011Z-12-9f3c01ab";
  EXPECT_THAT(ExpiredKeys({unreadable, Backup(10, 11)}, lines, later),
              testing::ElementsAre("segment/5"));
}

constexpr int kDay = 86400;
constexpr std::chrono::hours kTenDays{240};

// A line with one change a day, and one segment for ten of them.
archive::ArchiveLine Days(int begin, int end, std::uint32_t number = 1) {
  archive::ArchiveLine line = Line({}, number);
  for (int day = begin; day < end; day += 10) {
    line.segments.push_back(
        Stored(day + 1, day + 10, day * kDay, (day + 10) * kDay, std::to_string(number)));
  }
  line.heartbeat = archive::Heartbeat{end, AtSecond(end * kDay), AtSecond(begin * kDay)};
  return line;
}

snapshot::Entry BackupOfDay(int day) {
  return Backup(day, day * kDay);
}

std::vector<archive::ArchiveLine> Without(const std::vector<std::string>& keys,
                                          std::vector<archive::ArchiveLine> lines) {
  for (archive::ArchiveLine& line : lines) {
    std::erase_if(line.segments, [&](const archive::StoredSegment& segment) {
      return std::ranges::find(keys, ShortKey(segment)) != keys.end();
    });
  }
  return lines;
}

// Regression: monthly backups were kept for years, and with them every change since the first one.
TEST(ExpiredSegmentsTest, OldChangesExpireAlthoughOlderBackupsAreKept) {
  const std::vector<snapshot::Entry> entries = {BackupOfDay(5), BackupOfDay(35), BackupOfDay(65)};
  const std::vector<archive::ArchiveLine> lines = {Days(0, 100)};
  const snapshot::ArchiveTime now = AtSecond(100 * kDay);
  EXPECT_THAT(ExpiredKeys(entries, lines, now), testing::IsEmpty());
  EXPECT_THAT(ExpiredKeys(entries, lines, now, 7 * kTenDays), testing::IsEmpty())
      << "a restore to day 30 starts from the backup of day 5";
  const auto expired = ExpiredKeys(entries, lines, now, 6 * kTenDays);
  EXPECT_THAT(expired, testing::ElementsAre("1/1", "1/11", "1/21"));
  const auto ranges = archive::FindRecoveryRanges({entries, Without(expired, lines)});
  ASSERT_EQ(ranges.size(), 2U);
  EXPECT_EQ(ranges[0].until, ranges[0].from) << "only the backup itself is left";
  EXPECT_EQ(ranges[1].from, AtSecond(35 * kDay));
  EXPECT_EQ(ranges[1].until, now);
  EXPECT_THAT(ExpiredKeys(entries, lines, now, std::chrono::hours(1)),
              testing::ElementsAre("1/1", "1/11", "1/21", "1/31", "1/41", "1/51"))
      << "everything since the newest backup stays";
}

// Without its first segment, backups of the line would seem to belong to the one before.
TEST(ExpiredSegmentsTest, ALineKeepsTheSegmentWithItsStartTime) {
  archive::ArchiveLine line = Days(0, 100);
  line.heartbeat.reset();
  EXPECT_THAT(
      ExpiredKeys({BackupOfDay(5), BackupOfDay(35)}, {line}, AtSecond(100 * kDay), kTenDays),
      testing::ElementsAre("1/11", "1/21"));
}

// The cluster was recovered on day 40, without its revisions 41 to 45.
TEST(ExpiredSegmentsTest, EveryPointInTheRecoveryWindowStaysRestorable) {
  archive::ArchiveLine lost = Days(0, 40);
  lost.segments.push_back(Stored(41, 45, 39 * kDay, 40 * kDay, "1"));
  lost.heartbeat->revision = 45;
  const std::vector<archive::ArchiveLine> lines = {lost, Days(40, 100, 2)};
  const std::vector<snapshot::Entry> entries = {BackupOfDay(5), BackupOfDay(35), BackupOfDay(47),
                                                BackupOfDay(65), BackupOfDay(95)};
  for (int today = 15; today <= 100; ++today) {
    const auto left = Without(ExpiredKeys(entries, lines, AtSecond(today * kDay), kTenDays), lines);
    for (int day = today - 10; day <= today; ++day) {
      const auto before = PlanFor(entries, lines, {.time = AtSecond(day * kDay)});
      const auto after = PlanFor(entries, left, {.time = AtSecond(day * kDay)});
      ASSERT_EQ(after.ok(), before.ok()) << "on day " << today << ", to day " << day;
      if (!before.ok()) continue;
      EXPECT_EQ(Firsts(after->chain), Firsts(before->chain));
    }
  }
  EXPECT_THAT(ExpiredKeys(entries, lines, AtSecond(60 * kDay), kTenDays),
              testing::ElementsAre("1/1", "1/11", "1/21", "1/31"))
      << "only the newest segment of the abandoned line is kept";
}

}  // namespace
}  // namespace quorate::backup
