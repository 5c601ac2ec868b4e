// The spare segment is made on another thread, which may be slow or early. Neither may harm the
// log.
#include "tests/server/wal/interleaving_disk.h"
#include "tests/server/wal/log_fixture.h"

namespace quorate::server::wal {
namespace {

// The parameter: how many segments the log closes while one spare is made.
class SlowSpareTest : public LogFixture, public testing::WithParamInterface<int> {
 protected:
  void SetUp() override {
    writer_ = Writer::Create(meanwhile_, kDirectory, kOwner, {8192, 4096, 1024}).value();
  }
  void TearDown() override { writer_.reset(); }

  void Write(std::uint64_t entries) {
    Append(synced_ + 1, synced_ + entries, 1, 500);
    const Status done = writer_->Sync();
    ASSERT_TRUE(done.ok()) << done.error().message;
    synced_ += entries;
  }
  void FillSegment() { Write(20); }
  void PrepareSlowly() {
    meanwhile_.after_open = [this] {
      for (int i = 0; i < GetParam(); ++i) FillSegment();
      Write(1);
    };
    ASSERT_TRUE(writer_->PrepareSpare().ok());
  }
  void ExpectAllThatWasSynced() {
    const auto contents = Read();
    ASSERT_TRUE(contents.ok()) << contents.error().message;
    EXPECT_EQ(contents->entries.size(), synced_);
  }

  InterleavingDisk meanwhile_{disk_};
  std::uint64_t synced_ = 0;
};

// Regression: the second segment reused the spare's file, and zeros overwrote synced entries.
TEST_P(SlowSpareTest, ItsZerosNeverReachTheLog) {
  PrepareSlowly();
  ExpectAllThatWasSynced();
  FillSegment();
  FillSegment();
  ExpectAllThatWasSynced();
}

TEST_P(SlowSpareTest, TheNextOneLeavesASegmentAloneThatHasNoNameYet) {
  PrepareSlowly();
  for (int i = 0; i < 2; ++i) {
    meanwhile_.before_rename = [this] { EXPECT_TRUE(writer_->PrepareSpare().ok()); };
    FillSegment();
    Write(1);
    ExpectAllThatWasSynced();
  }
}

INSTANTIATE_TEST_SUITE_P(Cuts, SlowSpareTest, testing::Range(0, 5));

}  // namespace
}  // namespace quorate::server::wal
