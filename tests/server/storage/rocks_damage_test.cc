// Reads of a database with several files in one level, one of which is damaged.
#include <gtest/gtest.h>

#include <random>

#include "server/storage/rocks_backend.h"
#include "tests/peers/process.h"
#include "tests/support/flip_bit.h"
#include "tests/support/wait.h"

namespace quorate::server::storage {
namespace {

class RocksDamageTest : public testing::TestWithParam<Family> {
 protected:
  static constexpr std::size_t kFiles = 4;
  static constexpr std::size_t kRowsPerFile = 10;
  static constexpr std::size_t kValueBytes = 5000;

  // The files do not overlap, so a compaction moves them to the last level as they are.
  void SetUp() override {
    const auto store = Open();
    std::minstd_rand random(static_cast<unsigned>(GetParam()));
    std::string value(kValueBytes, '\0');
    for (std::size_t file = 0; file < kFiles; ++file) {
      Batch batch;
      for (std::size_t row = 0; row < kRowsPerFile; ++row) {
        std::ranges::generate(value, [&] { return static_cast<char>(random()); });
        batch.Put(GetParam(), std::to_string(file) + std::to_string(row), value);
      }
      ASSERT_TRUE(store->Commit(batch, {LogIndex{file + 1}, Term{1}}).ok());
      ASSERT_TRUE(store->Flush(Backend::Wait::kYes).ok());
    }
    store->Reclaim();
    ASSERT_TRUE(
        test::WaitFor([&] { return store->reclaimed().has_value(); }, std::chrono::seconds(60)));
    files_ = test::ListTableFiles(scratch_.path(), kRowsPerFile * kValueBytes);
    ASSERT_EQ(files_.size(), kFiles);
  }
  std::unique_ptr<Backend> Open() const { return OpenRocksBackend(scratch_.path(), {}).value(); }
  static Result<std::size_t> CountRows(const Reader& reader) {
    std::size_t rows = 0;
    const auto cursor = reader.Scan(GetParam(), "", "");
    for (; cursor->Valid(); cursor->Next()) ++rows;
    TRY(cursor->status());
    return rows;
  }

  test::ScratchDirectory scratch_;
  std::vector<std::string> files_;
};

// A scan skipped the rest of the level, without an error, if the first block of a file was damaged.
TEST_P(RocksDamageTest, AScanFailsWhicheverBlockIsDamaged) {
  for (const std::string& file : files_) {
    for (const std::streamoff offset : {100, 25000}) {
      test::FlipBit(file, offset);
      const auto rows = CountRows(*OpenRocksReader(scratch_.path()).value());
      ASSERT_FALSE(rows.ok()) << *rows << " rows with damage at " << offset << " of " << file;
      EXPECT_EQ(rows.error().code, Code::kDataLoss);
      test::FlipBit(file, offset);
    }
  }
  EXPECT_EQ(CountRows(*Open()).value(), kFiles * kRowsPerFile);
}

TEST_P(RocksDamageTest, EveryKindOfReadRecordsTheDamage) {
  test::FlipBit(files_[1], 100);
  const std::vector<std::string_view> keys = {"09", "10"};
  std::string value;
  const std::vector<std::function<bool(const Reader&)>> reads = {
      [](const Reader& reader) { return CountRows(reader).ok(); },
      [&](const Reader& reader) { return reader.Get(GetParam(), "10", &value).ok(); },
      [&](const Reader& reader) {
        return reader.ReadMany(GetParam(), keys, [](std::string_view) { return Status(); }).ok();
      }};
  for (const auto& read : reads) {
    const auto store = Open();
    ASSERT_TRUE(store->health().ok());
    const auto view = store->NewView();
    EXPECT_FALSE(read(*view));
    ASSERT_FALSE(store->health().ok());
    EXPECT_EQ(store->health().error().code, Code::kDataLoss);
  }
}

INSTANTIATE_TEST_SUITE_P(Families, RocksDamageTest,
                         testing::Values(Family::kRev, Family::kLease, Family::kIndex));

}  // namespace
}  // namespace quorate::server::storage
