// A disk that fills up stays curable: writes stop while there is room left, and a file of kept
// space is given back when others took that room.
#include "server/boot/disk_reserve.h"

#include <gtest/gtest.h>

#include "server/wal/segment.h"
#include "tests/sim/disk.h"

namespace quorate::server::app {
namespace {

constexpr std::uint64_t kReserve = 64 * 1024;

class DiskReserveTest : public testing::Test {
 protected:
  DiskReserveTest() {
    EXPECT_TRUE(disk_.MakeDirectories("/m").ok());
    disk_.SetCapacity(16 * kReserve);
  }
  // Others fill the disk until so much is free.
  void LeaveFree(std::uint64_t bytes) {
    const auto other = disk_.Open("/m/other", io::OpenMode::kCreate);
    ASSERT_TRUE(other.ok());
    const std::uint64_t size = *(*other)->Size() + disk_.FreeSpace("/m")->available;
    ASSERT_TRUE((*other)->Truncate(0).ok());
    const Status filled = (*other)->ZeroFill(0, size - bytes);
    ASSERT_TRUE(filled.ok()) << filled.error().message;
    ASSERT_TRUE((*other)->Sync().ok());
    ASSERT_TRUE(disk_.SyncDirectory("/m").ok());
    ASSERT_EQ(disk_.FreeSpace("/m")->available, bytes);
  }
  void Look() {
    const Status looked = reserve_.Look();
    ASSERT_TRUE(looked.ok()) << looked.error().message;
  }
  bool Kept() { return *io::Exists(disk_, reserve_.path()); }

  sim::Disk disk_{1};
  boot::DiskReserve reserve_{disk_, "/m", kReserve};
};

TEST_F(DiskReserveTest, KeepsAFileOfItsSizeWhereThereIsRoom) {
  LeaveFree(3 * kReserve - 1);
  Look();
  EXPECT_FALSE(Kept());
  LeaveFree(3 * kReserve);
  Look();
  EXPECT_TRUE(Kept());
  EXPECT_EQ(disk_.Stat(reserve_.path())->size, kReserve);
  EXPECT_FALSE(reserve_.scarce());
}

TEST_F(DiskReserveTest, RefusesWritesBeforeTheDiskIsFull) {
  Look();
  LeaveFree(kReserve);
  Look();
  EXPECT_FALSE(reserve_.scarce());
  LeaveFree(kReserve - 1);
  Look();
  EXPECT_TRUE(reserve_.scarce());
  EXPECT_TRUE(Kept());
  LeaveFree(2 * kReserve - 1);
  Look();
  EXPECT_TRUE(reserve_.scarce());
  LeaveFree(2 * kReserve);
  Look();
  EXPECT_FALSE(reserve_.scarce());
}

// With one look a second a fast volume was full to the last byte before writes were refused.
TEST_F(DiskReserveTest, TheSpaceIsLookedAtMoreOftenTheLessThereIs) {
  using std::chrono::milliseconds;
  disk_.SetCapacity(std::uint64_t{8} << 30U);
  Look();
  EXPECT_EQ(reserve_.next_look(), milliseconds(1000));
  disk_.SetCapacity(200'000'000 + 2 * kReserve);  // one of them for the reserve's file
  Look();
  EXPECT_EQ(reserve_.next_look(), milliseconds(100));
  disk_.SetCapacity(2 * kReserve);
  Look();
  EXPECT_EQ(reserve_.next_look(), milliseconds(20));
  disk_.SetCapacity(2 * kReserve - 1);
  Look();
  EXPECT_EQ(reserve_.next_look(), milliseconds(1000)) << "nobody may write any more";
}

TEST_F(DiskReserveTest, AProcessThatHasJustStartedMakesNoFileButRefusesWrites) {
  ASSERT_TRUE(reserve_.Look(false).ok());
  EXPECT_FALSE(Kept());
  LeaveFree(kReserve - 1);
  ASSERT_TRUE(reserve_.Look(false).ok());
  EXPECT_TRUE(reserve_.scarce());
}

// Old segments of the log kept small volumes full, whatever was deleted.
TEST_F(DiskReserveTest, TheLogsOldSegmentsGoBeforeWritesAreRefused) {
  ASSERT_TRUE(disk_.MakeDirectories("/m/wal").ok());
  std::vector<std::unique_ptr<io::File>> held;
  for (std::uint64_t i = 0; i < 4; ++i) {
    const std::string path = "/m/wal/" + wal::ToFileName({i, LogIndex{i * 10}});
    auto file = disk_.Open(path, io::OpenMode::kCreate);
    ASSERT_TRUE(file.ok() && (*file)->ZeroFill(0, kReserve).ok() && (*file)->Sync().ok());
    // The writer's lock: it may still need the last two.
    if (i >= 2) {
      ASSERT_TRUE(*(*file)->TryLock());
    }
    held.push_back(std::move(*file));
  }
  held.erase(held.begin(), held.begin() + 2);
  LeaveFree(kReserve - 1);
  Look();
  EXPECT_FALSE(reserve_.scarce());
  EXPECT_EQ(wal::ListSegments(disk_, "/m/wal")->size(), 2U);
  LeaveFree(kReserve - 1);
  Look();
  EXPECT_TRUE(reserve_.scarce());
}

TEST_F(DiskReserveTest, GivesTheFileBackWhenOthersTookTheRoom) {
  Look();
  ASSERT_TRUE(Kept());
  LeaveFree(0);
  Look();
  EXPECT_FALSE(Kept());
  EXPECT_TRUE(reserve_.scarce());
  EXPECT_EQ(disk_.FreeSpace("/m")->available, kReserve);
  Look();  // that much room is not reason enough to take writes again, or to make the file anew
  EXPECT_TRUE(reserve_.scarce());
  EXPECT_FALSE(Kept());
  LeaveFree(3 * kReserve);
  Look();
  EXPECT_TRUE(Kept());
  EXPECT_FALSE(reserve_.scarce());
}

TEST_F(DiskReserveTest, AStartOnAFullDiskHasRoomToWork) {
  Look();
  LeaveFree(100);
  boot::DiskReserve started(disk_, "/m", kReserve);
  ASSERT_TRUE(started.Prepare().ok());
  EXPECT_TRUE(started.scarce());
  EXPECT_FALSE(Kept());
  EXPECT_EQ(disk_.FreeSpace("/m")->available, kReserve + 100);
}

TEST_F(DiskReserveTest, AFileThatACrashLeftShortIsMadeAnew) {
  disk_.StopAfter(2);
  EXPECT_FALSE(reserve_.Look().ok());
  disk_.Crash();
  boot::DiskReserve again(disk_, "/m", kReserve);
  ASSERT_TRUE(again.Prepare().ok());
  ASSERT_TRUE(again.Look().ok());
  EXPECT_EQ(disk_.Stat(again.path())->size, kReserve);
}

TEST_F(DiskReserveTest, WithoutAReserveNothingIsKeptOrRefused) {
  Look();
  ASSERT_TRUE(Kept());
  boot::DiskReserve none(disk_, "/m", 0);
  ASSERT_TRUE(none.Prepare().ok());
  EXPECT_FALSE(Kept());  // of an earlier start with one
  LeaveFree(0);
  ASSERT_TRUE(none.Look().ok());
  EXPECT_FALSE(none.scarce());
}

}  // namespace
}  // namespace quorate::server::app
