// With a reader pool, the loop reads no record, and every answer stays the same.
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <random>

#include "server/mvcc/compare_task.h"
#include "server/mvcc/range_task.h"
#include "tests/server/mvcc/counting_backend.h"
#include "tests/server/mvcc/fixture.h"
#include "tests/server/mvcc/manual_pool.h"

namespace quorate::server::mvcc {
namespace {

class ReaderPoolTest : public StoreTest {
 protected:
  static constexpr int kKeys = 600;
  static std::string Name(int i) { return "k" + std::to_string(1000 + i); }

  // Most records are not cached. At revision 601 the index lacks the counters of some keys.
  void SetUp() override {
    for (int i = 0; i < kKeys; ++i)
      Put(Name(i), std::string(random_() % 12'000, static_cast<char>(i)));
    ASSERT_TRUE(backend_->Flush(storage::Backend::Wait::kYes).ok());
    store_.reset();
    auto backend = std::make_unique<CountingBackend>(storage_);
    on_loop_ = backend.get();
    backend_ = std::move(backend);
    store_ = Store::Open({backend_.get(), &batch_, &leases_}).value();
    for (int i = 0; i < kKeys; i += 7) Delete(Name(i));
    for (int i = 0; i < kKeys; i += 5) Put(Name(i), std::string(5000, 'n'));
  }

  // Runs the jobs in any order. A step that waits is followed by the next only after its wake-up.
  template <typename Step>
  void Finish(Step step) {
    on_loop_->records = 0;
    while (true) {
      ReadBudget budget(ReadBudget::kFirstSlice, pool_.readers);
      if (step(budget).value()) break;
      for (pool_.wakes = 0; budget.waits() && pool_.wakes == 0;) {
        ASSERT_TRUE(pool_.RunOne(random_())) << "the wake-up was lost";
      }
    }
    EXPECT_EQ(on_loop_->records, 0U);
  }

  std::mt19937 random_{52};  // NOLINT: a fixed seed replays
  CountingBackend* on_loop_ = nullptr;
  ManualPool pool_;
};

TEST_F(ReaderPoolTest, EveryKindOfRangeHasTheSameAnswer) {
  for (const int revision : {0, 601}) {
    for (const char* options :
         {"", "keys_only: true", "min_create_revision: 99 limit: 300", "sort_target: VALUE",
          "sort_target: VALUE sort_order: DESCEND limit: 70 max_create_revision: 400",
          "sort_target: CREATE sort_order: DESCEND keys_only: true", "limit: 3"}) {
      etcdserverpb::RangeRequest request;
      ASSERT_TRUE(google::protobuf::TextFormat::ParseFromString(options, &request));
      request.set_key("k");
      request.set_range_end("l");
      request.set_revision(revision);
      const RangeQuery query = RangeQuery::FromProto(request);
      const auto task = store_->StartRange(query).value();
      Rope body;
      Finish([&](ReadBudget& budget) { return task->Measure(budget); });
      Finish([&](ReadBudget& budget) { return task->Write(budget, body); });
      EXPECT_TRUE(body.ReadAll() == store_->Range(query)->body) << options << " at " << revision;
    }
  }
}

TEST_F(ReaderPoolTest, AListHasSeveralReadsInFlightButOnlyAsManyBytesAsItMay) {
  constexpr std::size_t kAhead = 400'000;
  const auto task = store_->StartRange({.key = "k", .range_end = "l"}).value();
  Finish([&](ReadBudget& budget) { return task->Measure(budget); });
  Rope body;
  const auto step = [&] {
    ReadBudget budget(ReadBudget::kUnlimited, pool_.readers);
    EXPECT_FALSE(task->Write(budget, body, kAhead).value());
    EXPECT_TRUE(budget.waits());
  };
  for (int i = 0; i < 10; ++i) step();
  EXPECT_EQ(pool_.jobs.size(), 4U);
  pool_.RunAll();
  step();
  EXPECT_NEAR(static_cast<double>(body.size()), kAhead, kAhead / 8.0);
}

TEST_F(ReaderPoolTest, ASmallReadNeedsThePoolOnlyUntilItIsCached) {
  const std::string key = Name(1);
  EXPECT_FALSE(store_->TryGet({.key = key}));
  const RangeQuery query{.key = "k", .range_end = "l", .limit = 4};
  const auto task = store_->StartRange(query).value();
  Finish([&](ReadBudget& budget) { return task->Step(budget); });
  EXPECT_TRUE(store_->TryGet({.key = key}));
  ReadBudget budget(ReadBudget::kFirstSlice, pool_.readers);
  EXPECT_TRUE(store_->StartRange(query).value()->Step(budget).value());
  EXPECT_TRUE(pool_.jobs.empty());
}

TEST_F(ReaderPoolTest, ACachedListNeedsNoJobAndOutlivesItsRows) {
  for (int i = 0; i < 100; ++i) Put("m" + Name(i), std::string(6000, static_cast<char>(i)));
  const RangeQuery query{.key = "m", .range_end = "n"};
  const std::string expected = store_->Range(query)->body;
  auto task = store_->StartRange(query).value();
  Rope body;
  ReadBudget budget(ReadBudget::kUnlimited, pool_.readers);
  ASSERT_TRUE(task->Measure(budget).value());
  ASSERT_TRUE(task->Write(budget, body).value());
  EXPECT_TRUE(pool_.jobs.empty());
  task.reset();
  store_.reset();
  EXPECT_TRUE(body.ReadAll() == expected);
}

TEST_F(ReaderPoolTest, ADroppedRangeReleasesTheStoreAndItsJobs) {
  ReadBudget budget(ReadBudget::kUnlimited, pool_.readers);
  EXPECT_FALSE(store_->StartRange({.key = "k", .range_end = "l"}).value()->Step(budget).value());
  EXPECT_TRUE(store_->idle());
  EXPECT_FALSE(pool_.RunOne());
}

TEST_F(ReaderPoolTest, ACompactionWaitsForARunningJobOfADroppedRange) {
  auto task = store_->StartRange({.key = "k", .range_end = "l", .revision = Revision{601}}).value();
  ReadBudget budget(ReadBudget::kUnlimited, pool_.readers);
  EXPECT_FALSE(task->Step(budget).value());
  const std::shared_ptr<Job> running = pool_.jobs.front().lock();
  task.reset();
  Compact(store_->revision().value, 1000);
  running->Run();
  EXPECT_TRUE(running->status().ok());
  EXPECT_TRUE(store_->compaction_due());
}

TEST_F(ReaderPoolTest, AWriteDuringAScanOfTheHistoryIsNoDamage) {
  const auto source = store_->SourceFor(ReadBudget(1, pool_.readers));
  HistoryCursor cursor(*source, store_->HistoryOptions(store_->revision(), store_->revision() + 1));
  Put("later", "v");
  cursor.Next();
  EXPECT_FALSE(cursor.Valid());
  EXPECT_TRUE(cursor.status().ok());
}

TEST_F(ReaderPoolTest, AMissingRowFailsTheRange) {
  batch_.Delete(storage::Family::kRev, RowName({Revision{3}, 0}, false).text());
  Commit();
  const auto task = store_->StartRange({.key = "k", .range_end = "l"}).value();
  ReadBudget budget(ReadBudget::kUnlimited, pool_.readers);
  EXPECT_FALSE(task->Step(budget).value());
  pool_.RunAll();
  EXPECT_EQ(task->Step(ReadBudget::kUnlimited).error().code, Code::kDataLoss);
}

TEST_F(ReaderPoolTest, ACompareOrdersValuesThatBeginWithItsOperand) {
  etcdserverpb::Compare compare;
  compare.set_key(Name(1));
  compare.set_range_end(Name(100));
  compare.set_target(etcdserverpb::Compare::VALUE);
  compare.set_result(etcdserverpb::Compare::GREATER);
  for (const char last : {'\1', '\2'}) {
    compare.set_value(std::string{'\1', last});
    CompareTask task(*store_, compare, store_->view());
    Finish([&](ReadBudget& budget) { return task.Step(budget); });
    EXPECT_EQ(task.holds(), last == '\1');
  }
}

TEST_F(ReaderPoolTest, AHashIsTheSame) {
  Compact(700, 1000);
  const auto task = store_->StartHash(Revision{}).value();
  Finish([&](ReadBudget& budget) { return task->Step(50, budget); });
  EXPECT_EQ(pool_.wakes, 1);
  EXPECT_EQ(task->result().hash, Hash(0));
}

TEST_F(ReaderPoolTest, TheFirstCompactionWaitsForThePoolToReadTheHistory) {
  const std::uint32_t hash = Hash(700);
  Reopen();
  ASSERT_TRUE(store_->Compact(Revision{700}).ok());
  for (int step = 0; step < 200; ++step) {
    Commit();
    ASSERT_TRUE(store_->CompactStep(50, pool_.readers).ok());
    ASSERT_TRUE(step > 100 || store_->counts().compacted == 0);
    if (step > 100) pool_.RunAll();
  }
  ASSERT_FALSE(store_->compaction_due());
  EXPECT_EQ(store_->compaction_hashes().Find(Revision{700})->hash, hash);
}

TEST(RopeTest, HasTheBytesOfAStringWithTheSameChanges) {
  for (const std::size_t piece : {1U, 7U, 20'000U, 1'000'000U}) {
    Rope rope;
    std::string scratch;
    std::string expected;
    for (char letter = 'a'; letter < 'h'; ++letter) {
      const std::size_t place = expected.size();
      const std::string bytes(letter % 3 == 0 ? 10 : 20'000, letter);
      rope.tail() += "?";
      rope.Append(bytes);
      rope.Append(CachedRecord::Compress(bytes, scratch));
      rope.Replace(place, 1, "12");
      expected.append("12").append(bytes).append(bytes);
    }
    rope.Prepend("head");
    EXPECT_FALSE(rope.is_flat());
    std::string read(rope.size(), '\0');
    for (std::size_t at = 0; at < read.size(); at += piece) {
      rope.Read(std::span(read).subspan(at, std::min(piece, read.size() - at)));
    }
    EXPECT_TRUE(read == "head" + expected) << "pieces of " << piece;
  }
}

}  // namespace
}  // namespace quorate::server::mvcc
