// Responses that refer to cached records have the same bytes as those that contain them.
#include "server/mvcc/lazy_response.h"

#include <algorithm>
#include <random>
#include <utility>

#include "tests/server/mvcc/fixture.h"

namespace quorate::server::mvcc {
namespace {

class LazyResponseTest : public StoreTest {
 protected:
  static constexpr int kKeys = 300;

  static std::string Name(int i) { return "k" + std::to_string(1000 + i); }

  // Writes small, compressible and random values in turn.
  void Fill(int step) {
    std::mt19937 random(3);  // NOLINT: a fixed seed replays
    for (int i = 0; i < kKeys; i += step) {
      std::string value(i % 3 == 0 ? 20 : 1000 + random() % 20000, static_cast<char>(i));
      if (i % 3 == 2) std::ranges::generate(value, [&] { return static_cast<char>(random()); });
      Put(Name(i), value);
    }
  }

  std::unique_ptr<LazyResponse> ReadLazily(const RangeQuery& query) {
    const auto task = store_->StartRange(query).value();
    ReadBudget unlimited(ReadBudget::kUnlimited);
    EXPECT_TRUE(task->Measure(unlimited).value());
    std::string rest;
    LazyRecords records;
    for (bool done = false; !done;) {
      ReadBudget budget(ReadBudget::kFirstSlice);
      done = task->Write(budget, &rest, &records).value();
    }
    lazy_records_ = records.size();
    copied_bytes_ = rest.size();
    return std::make_unique<LazyResponse>(std::move(rest), std::move(records));
  }

  const RangeQuery all_{.key = "k", .range_end = "l"};
  std::size_t lazy_records_ = 0;
  std::size_t copied_bytes_ = 0;
};

TEST_F(LazyResponseTest, CopiesOnlySmallRecordsAndCanBeReadInPiecesOfAnySize) {
  Fill(1);
  const std::string expected = store_->Range(all_).value().body;
  for (const std::size_t piece : {1U, 7U, 5000U, 16384U, 10'000'000U}) {
    const auto response = ReadLazily(all_);
    EXPECT_EQ(lazy_records_, 200U);
    EXPECT_LT(copied_bytes_, 10'000U);
    std::string bytes(response->size(), '\0');
    for (std::size_t at = 0; at < bytes.size(); at += piece) {
      response->Read(std::span(bytes).subspan(at, std::min(piece, bytes.size() - at)));
    }
    EXPECT_TRUE(bytes == expected) << "pieces of " << piece;
  }
}

TEST_F(LazyResponseTest, KeepsTheOrderOfCachedAndUncachedRecords) {
  Fill(1);
  Reopen();
  Fill(5);
  RangeQuery newest_first = all_;
  newest_first.order = RangeQuery::Order::kDescend;
  newest_first.target = RangeQuery::Target::kMod;
  for (const RangeQuery& query : {all_, newest_first}) {
    const std::string bytes = ReadLazily(query)->ReadAll();
    EXPECT_GT(lazy_records_, 0U);
    EXPECT_LT(lazy_records_, 200U);
    EXPECT_TRUE(bytes == store_->Range(query).value().body);
  }
}

TEST_F(LazyResponseTest, OutlivesItsRecordsAndTheStore) {
  Fill(1);
  const std::string expected = store_->Range(all_).value().body;
  const auto response = ReadLazily(all_);
  Delete("k", "l");
  Compact(store_->revision().value, 1000);
  store_.reset();
  EXPECT_TRUE(response->ReadAll() == expected);
}

}  // namespace
}  // namespace quorate::server::mvcc
