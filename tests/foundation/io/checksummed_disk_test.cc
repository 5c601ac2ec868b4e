#include "foundation/io/checksummed_disk.h"

#include <gtest/gtest.h>

#include <random>

#include "foundation/io/real_disk.h"
#include "tests/peers/process.h"
#include "tests/support/flip_bit.h"

namespace quorate::io {
namespace {

class ChecksummedDiskTest : public testing::Test {
 protected:
  test::ScratchDirectory scratch_;
  const std::string path_ = scratch_.path() + "/file";
  RealDisk real_;
  ChecksummedDisk disk_{real_};
};

TEST_F(ChecksummedDiskTest, FindsAChangeInEveryBlockOfAFileThatWasAppendedInPiecesAndRenamed) {
  const auto file = disk_.Open(path_ + ".tmp", OpenMode::kTruncate).value();
  for (const std::size_t size : {1U, 5000U, 3191U, 8192U})
    ASSERT_TRUE(file->Append(AsBytes(std::string(size, 'x'))).ok());
  ASSERT_TRUE(disk_.Rename(path_ + ".tmp", path_).ok());
  for (const std::streamoff offset : {0, 5000, 8192, 16383}) {
    test::FlipBit(path_, offset);
    const auto read = ReadFile(disk_, path_);
    ASSERT_FALSE(read.ok()) << offset;
    EXPECT_EQ(read.error().code, Code::kInternal);
    test::FlipBit(path_, offset);
  }
  EXPECT_TRUE(ReadFile(disk_, path_).ok());
}

TEST_F(ChecksummedDiskTest, FindsAChangeBetweenTwoReads) {
  ASSERT_TRUE(WriteFile(real_, path_, AsBytes(std::string(8192, 'x'))).ok());
  ASSERT_TRUE(ReadFile(disk_, path_).ok());
  test::FlipBit(path_, 5000);
  EXPECT_FALSE(ReadFile(disk_, path_).ok());
}

TEST_F(ChecksummedDiskTest, ItsOwnChangesAreNeverDamage) {
  const auto file = disk_.Open(path_, OpenMode::kTruncate).value();
  for (unsigned seed = 1; seed <= 500; ++seed) {
    std::mt19937 random(seed);
    const std::uint64_t offset = random() % 20 * 1024;
    const std::string bytes(random() % 10 * 1024, static_cast<char>(seed));
    const auto action = random() % 4;
    Status changed;
    if (action == 0) changed = file->WriteAt(offset, AsBytes(bytes));
    if (action == 1) changed = file->Append(AsBytes(bytes));
    if (action == 2) changed = file->ZeroFill(offset, bytes.size());
    if (action == 3) changed = file->Truncate(offset);
    ASSERT_TRUE(changed.ok() && ReadFile(disk_, path_).ok()) << "seed " << seed;
  }
}

}  // namespace
}  // namespace quorate::io
