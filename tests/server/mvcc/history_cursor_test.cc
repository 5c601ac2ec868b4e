// Scans of a backend whose cursors skip rows without an error, and of one that has lost rows.
#include "server/mvcc/history_cursor.h"

#include <gmock/gmock.h>

#include "tests/server/mvcc/fixture.h"

namespace quorate::server::mvcc {
namespace {

// Lookups read `whole`, and scans read `partial`.
class SkippingReader final : public storage::Reader {
 public:
  SkippingReader(const Reader& whole, const Reader& partial) : whole_(whole), partial_(partial) {}
  Result<bool> Get(storage::Family family, std::string_view key,
                   std::string* value) const override {
    return whole_.Get(family, key, value);
  }
  std::unique_ptr<storage::Cursor> Scan(storage::Family family, std::string_view begin,
                                        std::string_view end) const override {
    return partial_.Scan(family, begin, end);
  }
  Result<storage::Extent> AtMost(storage::Family family) const override {
    return whole_.AtMost(family);
  }
  Error Report(Error error) const override {
    reported = true;
    return error;
  }

  mutable bool reported = false;

 private:
  const Reader& whole_;
  const Reader& partial_;
};

class HistoryCursorTest : public StoreTest {
 protected:
  void WriteHistory() {
    for (const char* key : {"a", "b", "c", "a", "d", "e"}) Put(key, "v");  // 2 to 7
    Compact(6);
    Delete("b", "e");
    Put("b", "v");
  }
  void StoreCount() {
    ASSERT_TRUE(store_->RenewCount(0));
    Commit();
  }
  std::vector<std::string> RowNames(storage::Family family = storage::Family::kRev) const {
    std::vector<std::string> names;
    for (auto row = backend_->Scan(family, "", ""); row->Valid(); row->Next())
      names.emplace_back(row->key());
    return names;
  }
  std::unique_ptr<storage::Backend> CopyWithout(std::span<const std::string> rows,
                                                storage::Family family = storage::Family::kRev) {
    EXPECT_TRUE(backend_->Flush(storage::Backend::Wait::kYes).ok());
    auto copy = std::make_unique<storage::MemoryBackend>(
        std::make_shared<storage::MemoryStorage>(*storage_));
    storage::Batch batch;
    for (const std::string& row : rows) batch.Delete(family, row);
    EXPECT_TRUE(copy->Commit(batch, copy->position()).ok());
    return copy;
  }
  void LoseRow(std::int64_t revision) {
    batch_.Delete(storage::Family::kRev, RowName({Revision{revision}, 0}, false).text());
    Commit();
  }
  static Status ScanAll(const storage::Reader& reader) {
    const auto cursor = TRY(ScanChecked(reader, storage::Family::kRev));
    while (cursor->Valid()) cursor->Next();
    return cursor->status();
  }
  void ExpectEverySkipToFail() {
    const std::vector<std::string> rows = RowNames();
    for (std::size_t begin = 0; begin < rows.size(); ++begin) {
      for (std::size_t end = begin + 1; end <= rows.size(); ++end) {
        const auto partial = CopyWithout(std::span(rows).subspan(begin, end - begin));
        const SkippingReader reader(*backend_, *partial);
        EXPECT_FALSE(ScanAll(reader).ok()) << begin << " to " << end;
        EXPECT_TRUE(reader.reported);
        EXPECT_FALSE(Restore(reader).ok()) << begin << " to " << end;
      }
    }
    EXPECT_TRUE(ScanAll(*backend_).ok());
  }
};

TEST_F(HistoryCursorTest, AScanAndAStartFailWhicheverRowsAreSkipped) {
  WriteHistory();
  StoreCount();
  for (const char* key : {"after", "the", "count"}) Put(key, "v");
  ExpectEverySkipToFail();
}

TEST_F(HistoryCursorTest, WithoutACountSkippedRevisionsAreStillFound) {
  for (const char* key : {"a", "b", "a", "c"}) Put(key, "v");
  ExpectEverySkipToFail();
}

TEST_F(HistoryCursorTest, HashKvFailsIfARowOfTheIndexIsLost) {
  WriteHistory();
  LoseRow(3);
  const auto hashed = store_->StartHash(Revision{7}).value()->Step(1000);
  ASSERT_FALSE(hashed.ok());
  EXPECT_EQ(hashed.error().code, Code::kDataLoss);
  EXPECT_THAT(hashed.error().message, testing::HasSubstr("the key index counted"));
}

// As when an earlier release, which does not renew the count, has run on the database.
TEST_F(HistoryCursorTest, AnOutdatedCountIsNotDamage) {
  WriteHistory();
  StoreCount();
  Delete("a", "z");
  EXPECT_TRUE(ScanAll(*backend_).ok());
  Reopen();
  Compact(store_->revision().value);
  EXPECT_TRUE(ScanAll(*backend_).ok());
  Reopen();
  EXPECT_EQ(Range(kAll, kAll), "count=0");
}

TEST_F(HistoryCursorTest, ARestartInTheMiddleOfACompactionIsNotDamage) {
  for (int i = 0; i < 12; ++i) Put(std::to_string(i % 3), "v");
  ASSERT_TRUE(store_->CheckpointStep(100));
  ASSERT_TRUE(store_->Compact(store_->revision()).ok());
  StoreCount();
  while (RowNames().size() > 8) {
    ASSERT_TRUE(store_->CompactStep(1).ok());
    Commit();
  }
  const std::uint32_t hash = Hash(0);
  Reopen();
  EXPECT_TRUE(ScanAll(*backend_).ok());
  EXPECT_EQ(Hash(0), hash);
}

TEST_F(HistoryCursorTest, ADatabaseRestoredWithAGapStillOpens) {
  for (const char* key : {"a", "b", "c"}) Put(key, "v");
  LoseRow(3);
  Reopen();
  StoreCount();
  Reopen();
  EXPECT_TRUE(ScanAll(*backend_).ok());
  EXPECT_EQ(Range(kAll, kAll), "a=v c=v count=2");
}

TEST_F(HistoryCursorTest, ACheckpointThatWouldReviveADeletedKeyIsNotUsed) {
  Put("a", "v");
  ASSERT_TRUE(store_->CheckpointStep(100));
  Delete("a");
  Compact(Put("b", "v").value);
  StoreCount();
  std::vector<std::string> notes = RowNames(storage::Family::kIndex);
  std::erase_if(notes, [](const std::string& row) { return !row.starts_with('d'); });
  const auto restored = Restore(*CopyWithout(notes, storage::Family::kIndex));
  ASSERT_TRUE(restored.ok()) << restored.error().message;
  EXPECT_THAT(restored->refused, testing::HasSubstr("the key index counted"));
  EXPECT_FALSE(restored->index->Latest("a").has_value());
}

}  // namespace
}  // namespace quorate::server::mvcc
