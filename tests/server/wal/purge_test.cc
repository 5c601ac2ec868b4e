// Two threads purge segments: the log's own, and the one that watches the free space of the disk.
#include "tests/server/wal/interleaving_disk.h"
#include "tests/server/wal/log_fixture.h"

namespace quorate::server::wal {
namespace {

// The parameter: the seed of the disk, which decides what a crash keeps.
class ConcurrentPurgeTest : public LogFixture, public testing::WithParamInterface<int> {
 protected:
  ConcurrentPurgeTest() : LogFixture(static_cast<std::uint64_t>(GetParam())) {}

  // Four released segments, and the current one.
  void SetUp() override {
    Create({8192, 4096});
    for (std::uint64_t first = 1; first <= 80; first += 20) {
      Append(first, first + 19, 1, 500);
      ASSERT_TRUE(writer_->Sync().ok());
    }
    writer_->ReleaseTo(LogIndex{81});
    ASSERT_EQ(ListSegments(disk_, kDirectory)->size(), 5U);
  }

  InterleavingDisk first_{disk_};
  InterleavingDisk second_{disk_};
};

// The slower purge failed, and with it the check of the free space that had started it.
TEST_P(ConcurrentPurgeTest, ASegmentRemovedByTheOtherPurgeIsNotAnError) {
  first_.after_open = [this] { EXPECT_EQ(*PurgeSegments(second_, kDirectory, 1), 4U); };
  const auto purged = PurgeSegments(first_, kDirectory, 1);
  EXPECT_TRUE(purged.ok()) << purged.error().message;
  EXPECT_EQ(ListSegments(disk_, kDirectory)->size(), 1U);
}

// The second purge removed a segment before the first one had synced its own removal. A crash could
// bring only the older segment back, and a log with a hole does not open.
TEST_P(ConcurrentPurgeTest, ACrashLeavesNoHoleInTheSequence) {
  first_.after_remove = [this] {
    second_.after_remove = [this] {
      disk_.Crash();
      const auto segments = ListSegments(disk_, kDirectory);
      EXPECT_TRUE(segments.ok()) << segments.error().message;
    };
    (void)PurgeSegments(second_, kDirectory, 3);
  };
  (void)PurgeSegments(first_, kDirectory, 4);
  EXPECT_EQ(second_.after_remove, nullptr) << "the crash has happened";
}

INSTANTIATE_TEST_SUITE_P(Seeds, ConcurrentPurgeTest, testing::Range(1, 17));

}  // namespace
}  // namespace quorate::server::wal
