// Archived changes are deleted together with their last base backup.
#include "backup/archive/archive_orphans.h"

#include <gmock/gmock.h>

#include "backup/snapshot/save.h"
#include "proto/mvcc.pb.h"
#include "tests/backup/engine/stored_backups.h"

namespace quorate::backup {
namespace {

using std::chrono::hours;

class ArchiveOrphansTest : public StoredBackups {
 protected:
  void Archive(std::int64_t revision, hours after) {
    mvccpb::KeyValue kv;
    kv.set_key("k");
    kv.set_mod_revision(revision);
    archive::SegmentWriter writer;
    writer.Begin(revision, begun_ + after);
    writer.Add({false, kv.SerializeAsString()});
    archive::SegmentHead head{.cluster = 0xcafe, .from = begun_ + after, .until = {}};
    const std::string object = writer.Finish(head);
    ASSERT_TRUE(store_.Put(archive::KeyOf("db/cafe", head), object).ok());
  }
  std::size_t Segments() {
    std::size_t count = 0;
    const auto lines = archive::ListArchive(store_, "db").value();
    for (const archive::ArchiveLine& line : lines) {
      count += line.segments.size() + (line.heartbeat ? 1 : 0);
    }
    return count;
  }
  std::size_t DeleteAfter(const std::string& location, hours after, bool cluster_gone = false) {
    EXPECT_TRUE(snapshot::Delete(store_, location).ok());
    const auto deleted = archive::DeleteOrphans(store_, location, begun_ + after, cluster_gone);
    EXPECT_TRUE(deleted.ok()) << deleted.error().message;
    return deleted.ok() ? *deleted : 99;
  }

  const snapshot::ArchiveTime begun_ = std::chrono::floor<std::chrono::milliseconds>(begin_);
};

TEST_F(ArchiveOrphansTest, KeepsOnlySegmentsThatHaveABaseBackup) {
  const std::string first = SaveOne(false, 7);
  Archive(8, hours(1));
  Archive(9, hours(2));
  const std::string second = SaveOne(false, 9, 3 * 3600);
  Archive(10, hours(4));
  const archive::Heartbeat heartbeat{10, begun_ + hours(5), begun_};
  ASSERT_TRUE(store_
                  .Put(archive::KeyOfHeartbeat(archive::FolderOfLine("db/cafe", 0xcafe, 1)),
                       archive::ToJson(heartbeat))
                  .ok());
  EXPECT_EQ(DeleteAfter(first, hours(6)), 0U) << "an archiver may be running";
  EXPECT_EQ(archive::DeleteOrphans(store_, first, begun_ + hours(48), false).value(), 1U);
  EXPECT_EQ(Segments(), 3U);
  EXPECT_EQ(DeleteAfter(second, hours(6), /*cluster_gone=*/true), 3U);
  EXPECT_EQ(Segments(), 0U);
}

}  // namespace
}  // namespace quorate::backup
