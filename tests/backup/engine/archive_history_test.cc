// Resolving a time to a revision, also around an outage of the archiver.
#include "backup/restore/archive_history.h"

#include <gmock/gmock.h>

#include "backup/objectstore/directory_store.h"
#include "foundation/io/real_disk.h"
#include "proto/mvcc.pb.h"
#include "tests/peers/process.h"

namespace quorate::backup {
namespace {

using std::chrono::minutes;

const snapshot::ArchiveTime kNoon = *snapshot::ParseArchiveTime("2026-12-24T12:00:00Z");

class ArchivedHistoryTest : public testing::Test {
 protected:
  // Stores revisions first to last, one per minute from `begin`. late: the archiver was down when
  // all of them were made, and restarted at `begin`.
  void Archive(std::int64_t first, std::int64_t last, minutes from, minutes begin,
               bool late = false) {
    archive::SegmentWriter writer;
    for (std::int64_t revision = first; revision <= last; ++revision) {
      mvccpb::KeyValue kv;
      kv.set_key("k");
      kv.set_mod_revision(revision);
      writer.Begin(revision, kNoon + begin + (late ? minutes(0) : minutes(revision - first)));
      writer.Add({false, kv.SerializeAsString()});
    }
    archive::SegmentHead head{.cluster = 0xcafe, .from = kNoon + from, .until = {}};
    if (late) head.late = last;
    const std::string object = writer.Finish(head);
    ASSERT_TRUE(store_.Put(archive::KeyOf("db", head), object).ok());
  }
  // Returns "revision N" or the error. The backup has revision 5, at noon.
  std::string At(minutes time) {
    snapshot::Entry entry;
    entry.location = "db/backup";
    entry.manifest.cluster_id = "cafe";
    entry.manifest.revision = 5;
    entry.manifest.created = snapshot::ToText(kNoon);
    const archive::RestoreTarget target{.time = kNoon + time};
    const auto plan =
        archive::ChooseRestorePlan({{entry}, *archive::ListArchive(store_, "db")}, target);
    if (!plan.ok()) return plan.error().message;
    const auto history = restore::ArchivedHistory::Open(store_, *plan, target, {});
    if (!history.ok()) return history.error().message;
    return "revision " + std::to_string((*history)->last());
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  objectstore::DirectoryStore store_{disk_, scratch_.path()};
};

TEST_F(ArchivedHistoryTest, FindsTheLastRevisionBeforeATime) {
  Archive(5, 7, minutes(0), minutes(0));
  Archive(8, 9, minutes(5), minutes(10));
  EXPECT_EQ(At(minutes(0)), "revision 5");
  EXPECT_EQ(At(minutes(1)), "revision 6");
  EXPECT_EQ(At(minutes(9)), "revision 7")
      << "the next segment begins before, but has no change yet";
  EXPECT_EQ(At(minutes(11)), "revision 9");
}

TEST_F(ArchivedHistoryTest, RefusesATimeDuringAnArchiverOutage) {
  Archive(5, 7, minutes(0), minutes(0));
  Archive(8, 20, minutes(2), minutes(60), true);
  EXPECT_EQ(At(minutes(2)), "revision 7");
  EXPECT_THAT(
      At(minutes(30)),
      testing::StartsWith("the archiver was not running from 2026-12-24T12:02:00Z to "
                          "2026-12-24T13:00:00Z, so the changes in between have no exact times"));
  EXPECT_EQ(At(minutes(60)), "revision 20");
}

TEST_F(ArchivedHistoryTest, ALineKnowsWhenItBegan) {
  const archive::Heartbeat heartbeat{5, kNoon + minutes(9), kNoon};
  ASSERT_TRUE(store_
                  .Put(archive::KeyOfHeartbeat(archive::FolderOfLine("db", 0xcafe, 2)),
                       archive::ToJson(heartbeat))
                  .ok());
  const auto lines = archive::ListArchive(store_, "db");
  ASSERT_EQ(lines->size(), 1U);
  EXPECT_EQ(lines->at(0).begin(), kNoon);
  EXPECT_EQ(lines->at(0).heartbeat->at, kNoon + minutes(9));
}

TEST_F(ArchivedHistoryTest, AGapBetweenSegmentsIsRefused) {
  Archive(6, 7, minutes(0), minutes(0));
  Archive(8, 9, minutes(5), minutes(10));
  Archive(10, 12, minutes(20), minutes(20));
  archive::RestorePlan plan;
  plan.backup.manifest.revision = 5;
  plan.chain.segments = archive::ListArchive(store_, "db")->at(0).segments;
  const auto replay = [&] {
    const auto history = restore::ArchivedHistory::Open(store_, plan, {.revision = 12}, {});
    const Status done = (*history)->Replay(4, [](const offline::LaterRow&) { return Status(); });
    return done.ok() ? "" : done.error().message;
  };
  EXPECT_EQ(replay(), "");
  plan.chain.segments.erase(plan.chain.segments.begin() + 1);
  EXPECT_EQ(replay(), "the archive has a gap: revision 10 follows where 8 is expected");
}

}  // namespace
}  // namespace quorate::backup
