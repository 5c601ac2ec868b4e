#include "server/storage/history_loader.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <random>
#include <set>

#include "foundation/base/bytes.h"
#include "server/storage/rocks_backend.h"
#include "tests/peers/process.h"
#include "tests/support/wait.h"

namespace quorate::server::storage {
namespace {

std::set<std::string> LargeFilesIn(const std::string& path) {
  std::set<std::string> names;
  for (const auto& file : std::filesystem::directory_iterator(path)) {
    if (file.file_size() > (1U << 20U)) names.insert(file.path());
  }
  return names;
}

TEST(HistoryLoaderTest, TheRowsAreReadableAndEvenAFullCompactionKeepsTheirFiles) {
  const test::ScratchDirectory root;
  const std::string path = root.path() + "/store";
  std::mt19937_64 random(1);  // NOLINT: a fixed seed replays
  std::string value;
  while (value.size() < 100'000) AppendBigEndian64(value, random());
  HistoryLoader loader(root.path());
  for (int row = 100; row < 300; ++row) ASSERT_TRUE(loader.Put(std::to_string(row), value).ok());
  ASSERT_TRUE(loader.MoveInto(path).ok());
  const auto files = LargeFilesIn(path);
  EXPECT_EQ(files.size(), 2U);

  auto store = OpenRocksBackend(path, {}).value();
  int row = 100;
  for (auto cursor = store->Scan(Family::kRev, "", ""); cursor->Valid(); cursor->Next()) {
    EXPECT_TRUE(cursor->key() == std::to_string(row++) && cursor->value() == value);
  }
  EXPECT_EQ(row, 300);
  store->NewView().reset();  // RocksDB now rewrites the files that have sequence numbers
  store->Reclaim();
  ASSERT_TRUE(
      test::WaitFor([&] { return store->reclaimed().has_value(); }, std::chrono::minutes(1)));
  Batch batch;
  batch.Delete(Family::kRev, "100");
  ASSERT_TRUE(store->Commit(batch, {LogIndex{1}, Term{1}}).ok());
  EXPECT_FALSE(store->Get(Family::kRev, "100", &value).value());
  store.reset();
  EXPECT_EQ(LargeFilesIn(path), files);
}

TEST(HistoryLoaderTest, RefusesRowsThatDoNotAscend) {
  const test::ScratchDirectory root;
  HistoryLoader loader(root.path());
  ASSERT_TRUE(loader.Put("b", "").ok());
  EXPECT_FALSE(loader.Put("a", "").ok());
}

}  // namespace
}  // namespace quorate::server::storage
