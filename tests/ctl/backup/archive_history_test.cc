// Which revision a cluster had at a time, also when the archiver was away.
#include "backup/archive_history.h"

#include <gmock/gmock.h>

#include "io/real_disk.h"
#include "objectstore/directory_store.h"
#include "peers/process.h"
#include "proto/mvcc.pb.h"

namespace quorate::backup {
namespace {

using std::chrono::minutes;

const ArchiveTime kNoon = *ParseArchiveTime("2026-12-24T12:00:00Z");

class ArchivedHistoryTest : public testing::Test {
 protected:
  // Stores revisions first to last, one a minute from `begin` on. late: the archiver was away when
  // all of them were made, and came back at `begin`.
  void Archive(std::int64_t first, std::int64_t last, minutes from, minutes begin,
               bool late = false) {
    SegmentWriter writer;
    for (std::int64_t revision = first; revision <= last; ++revision) {
      mvccpb::KeyValue kv;
      kv.set_key("k");
      kv.set_mod_revision(revision);
      writer.Begin(revision, kNoon + begin + (late ? minutes(0) : minutes(revision - first)));
      writer.Add({false, kv.SerializeAsString()});
    }
    SegmentHead head{.cluster = 0xcafe, .from = kNoon + from, .until = {}};
    if (late) head.late = last;
    const std::string object = writer.Finish(head);
    ASSERT_TRUE(store_.Put(KeyOf("db", head), object).ok());
  }
  // "revision N", or why it is not known. The backup has revision 5 of noon.
  std::string At(minutes time) {
    Entry entry;
    entry.location = "db/backup";
    entry.manifest.cluster_id = "cafe";
    entry.manifest.revision = 5;
    entry.manifest.created = ToText(kNoon);
    const Moment moment{.time = kNoon + time};
    const auto route = FindRoute({{entry}, *ListArchive(store_, "db")}, moment);
    if (!route.ok()) return route.error().message;
    Stage stage = Stage::kArguments;
    const auto history = ArchivedHistory::Open(store_, *route, moment, {}, stage);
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

TEST_F(ArchivedHistoryTest, ATimeAtWhichTheArchiverWasAwayIsRefused) {
  Archive(5, 7, minutes(0), minutes(0));
  Archive(8, 20, minutes(2), minutes(60), true);
  EXPECT_EQ(At(minutes(2)), "revision 7");
  EXPECT_THAT(At(minutes(30)),
              testing::StartsWith("nothing was archived from 2026-12-24T12:02:00Z to "
                                  "2026-12-24T13:00:00Z, so it is not known"));
  EXPECT_EQ(At(minutes(60)), "revision 20");
}

TEST_F(ArchivedHistoryTest, ALineKnowsWhenItBegan) {
  const Confirmed confirmed{5, kNoon + minutes(9), kNoon};
  ASSERT_TRUE(store_.Put(KeyOfConfirmed(FolderOfLine("db", 0xcafe, 2)), ToJson(confirmed)).ok());
  const auto lines = ListArchive(store_, "db");
  ASSERT_EQ(lines->size(), 1U);
  EXPECT_EQ(lines->at(0).begin(), kNoon);
  EXPECT_EQ(lines->at(0).confirmed->at, kNoon + minutes(9));
}

TEST_F(ArchivedHistoryTest, AGapBetweenSegmentsIsRefused) {
  Archive(6, 7, minutes(0), minutes(0));
  Archive(8, 9, minutes(5), minutes(10));
  Archive(10, 12, minutes(20), minutes(20));
  Route route;
  route.backup.manifest.revision = 5;
  route.run.segments = ListArchive(store_, "db")->at(0).segments;
  const auto replay = [&] {
    Stage stage = Stage::kArguments;
    const auto history = ArchivedHistory::Open(store_, route, {.revision = 12}, {}, stage);
    const Status done = (*history)->Replay(4, [](const offline::LaterRow&) { return Status(); });
    return done.ok() ? "" : done.error().message;
  };
  EXPECT_EQ(replay(), "");
  route.run.segments.erase(route.run.segments.begin() + 1);
  EXPECT_EQ(replay(), "the archive has a gap: revision 10 follows where 8 is expected");
}

}  // namespace
}  // namespace quorate::backup
