// The archive of a cluster is copied to a second store while it is written.
#include "backup/archive/archive_copier.h"

#include <gmock/gmock.h>

#include <atomic>

#include "backup/archive/archive_catalog.h"
#include "backup/archive/archive_object.h"
#include "backup/archive/copy_archive.h"
#include "foundation/io/real_clock.h"
#include "tests/backup/engine/stored_backups.h"
#include "tests/support/wait.h"

namespace quorate::backup {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;
using std::chrono::seconds;

// FailingStore: a second store that a test can switch off.
class FailingStore final : public objectstore::ObjectStore {
 public:
  explicit FailingStore(objectstore::ObjectStore& store) : store_(store) {}

  std::string AddressOf(std::string_view key) const override { return store_.AddressOf(key); }
  Status Put(const std::string& key, std::string_view bytes) override {
    if (off) return Error{Code::kUnavailable, "no route"};
    ++puts;
    return store_.Put(key, bytes);
  }
  Result<std::unique_ptr<objectstore::Upload>> BeginUpload(const std::string& key) override {
    return store_.BeginUpload(key);
  }
  Status Read(const std::string& key, std::uint64_t offset,
              const objectstore::Sink& sink) override {
    return store_.Read(key, offset, sink);
  }
  Result<objectstore::ObjectInfo> Head(const std::string& key) override { return store_.Head(key); }
  Result<std::vector<objectstore::ObjectInfo>> List(const std::string& prefix) override {
    if (off) return Error{Code::kUnavailable, "no route"};
    return store_.List(prefix);
  }
  Status Delete(const std::string& key) override { return store_.Delete(key); }

  std::atomic<bool> off = false;
  std::atomic<int> puts = 0;

 private:
  objectstore::ObjectStore& store_;
};

class ArchiveCopierTest : public StoredBackups {
 protected:
  static constexpr const char* kFolder = "db/cafe";

  // Stores a segment with one revision, as an archiver does, and returns its key.
  std::string PutSegment(std::int64_t revision, snapshot::ArchiveTime at) {
    archive::SegmentWriter writer;
    writer.Begin(revision, at);
    writer.Add({true, "record"});
    archive::SegmentHead head;
    head.cluster = 0xcafe;
    head.line = 1;
    head.from = at - milliseconds(1);
    const std::string object = writer.Finish(head, 1);
    const std::string key = archive::KeyOf(kFolder, head);
    EXPECT_TRUE(store_.Put(key, object).ok());
    return key;
  }
  std::string PutHeartbeat(std::int64_t revision, snapshot::ArchiveTime at) {
    const std::string key = archive::KeyOfHeartbeat(archive::FolderOfLine(kFolder, 0xcafe, 1));
    EXPECT_TRUE(
        store_.Put(key, archive::ToJson(archive::Heartbeat{revision, at, now_ - hours(72)})).ok());
    return key;
  }
  // Stores a base backup in the archive's folder of this store.
  void PutBackup(objectstore::ObjectStore& store, std::int64_t revision, snapshot::ArchiveTime at) {
    snapshot::Manifest manifest;
    manifest.created = snapshot::ToText(std::chrono::floor<seconds>(at));
    manifest.cluster_id = "cafe";
    manifest.cluster_name = "db";
    manifest.revision = revision;
    const std::string location = std::string(kFolder) + "/b" + std::to_string(revision);
    ASSERT_TRUE(store.Put(location + "/manifest.json", snapshot::ToJson(manifest)).ok());
  }
  std::vector<std::string> Segments(objectstore::ObjectStore& store) {
    std::vector<std::string> keys;
    const auto lines = archive::ListArchive(store, kFolder);
    for (const archive::ArchiveLine& line : *lines) {
      for (const archive::StoredSegment& segment : line.segments) keys.push_back(segment.key());
    }
    return keys;
  }
  Result<archive::CopiedArchive> CopyNow(std::chrono::milliseconds keep_for) {
    codec::RateLimiter limiter(0, clock_, [](milliseconds) { return false; });
    return archive::CopyArchive(store_, kFolder, other_, limiter,
                                archive::CopyTrim{now_, keep_for});
  }

  io::RealClock clock_;
  const snapshot::ArchiveTime now_ = std::chrono::floor<milliseconds>(clock_.WallNow());
  FailingStore second_store_{other_};
  const archive::CopierOptions options_{.names_max = 3, .pause_min = milliseconds(10)};
};

// Regression: the second store had the backups, but none of the changes between them.
TEST_F(ArchiveCopierTest, CopiesExistingAndNewSegments) {
  std::vector<std::string> keys = {PutSegment(5, now_ - seconds(30))};
  archive::ArchiveCopier copier(store_, second_store_, options_, clock_);
  EXPECT_EQ(copier.progress(), archive::CopyProgress());
  copier.Enqueue(PutHeartbeat(5, now_ - seconds(20)), now_ - seconds(20));
  ASSERT_TRUE(test::WaitFor([&] { return copier.progress().complete_until.has_value(); }));
  EXPECT_EQ(Segments(other_), keys);
  keys.push_back(PutSegment(6, now_));
  copier.Enqueue(keys.back(), now_);
  copier.Finish(seconds(5));
  EXPECT_EQ(copier.progress().complete_until, now_);
  EXPECT_EQ(copier.progress().segments, 2U);
  EXPECT_EQ(Segments(other_), keys);
  EXPECT_EQ(archive::ListArchive(other_, kFolder)->front().heartbeat->at, now_ - seconds(20));
}

TEST_F(ArchiveCopierTest, ResumesWhenTheSecondStoreIsBack) {
  second_store_.off = true;
  archive::ArchiveCopier copier(store_, second_store_, options_, clock_);
  std::vector<std::string> keys;
  for (int revision = 5; revision < 12; ++revision) {  // more than its queue holds
    keys.push_back(PutSegment(revision, now_ + milliseconds(revision)));
    copier.Enqueue(keys.back(), now_ + milliseconds(revision));
  }
  ASSERT_TRUE(test::WaitFor([&] { return copier.progress().problem == "no route"; }));
  EXPECT_EQ(copier.progress().complete_until, std::nullopt);
  second_store_.off = false;
  ASSERT_TRUE(
      test::WaitFor([&] { return copier.progress().complete_until == now_ + milliseconds(11); }));
  EXPECT_EQ(copier.progress().problem, "");
  EXPECT_EQ(Segments(other_), keys);
}

TEST_F(ArchiveCopierTest, AnUnavailableStoreDoesNotDelayShutdown) {
  second_store_.off = true;
  archive::ArchiveCopier copier(store_, second_store_, {.pause_min = hours(1)}, clock_);
  copier.Enqueue(PutSegment(5, now_), now_);
  ASSERT_TRUE(test::WaitFor([&] { return !copier.progress().problem.empty(); }));
  const auto begin = clock_.Now();
  copier.Finish(hours(1));
  EXPECT_LT(clock_.Now() - begin, seconds(2));
}

TEST_F(ArchiveCopierTest, TheSecondStoreKeepsWhatItsOwnBackupsNeed) {
  const std::string first = PutSegment(5, now_ - hours(60));
  const std::string second = PutSegment(6, now_ - hours(50));
  const std::string third = PutSegment(7, now_ - hours(40));
  PutHeartbeat(7, now_);
  PutBackup(store_, 5, now_ - hours(60));
  ASSERT_TRUE(CopyNow(hours(1)).ok());
  EXPECT_THAT(Segments(other_), testing::IsEmpty()) << "that store has no base backup";
  PutBackup(other_, 5, now_ - hours(60));
  ASSERT_TRUE(CopyNow(hours(1)).ok());
  EXPECT_THAT(Segments(other_), testing::ElementsAre(first, second, third));
  PutBackup(other_, 6, now_ - hours(45));
  EXPECT_EQ(CopyNow(hours(1))->segments, 0U);
  EXPECT_THAT(Segments(other_), testing::ElementsAre(second, third));
  EXPECT_EQ(CopyNow(hours(1))->segments, 0U) << "what was deleted is not sent again";
  EXPECT_THAT(Segments(store_), testing::ElementsAre(first, second, third));
}

}  // namespace
}  // namespace quorate::backup
