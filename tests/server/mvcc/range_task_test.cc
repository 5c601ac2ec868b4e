// The work that ranges and compares do: records read, bytes held, and steps taken.
#include "server/mvcc/range_task.h"

#include <google/protobuf/text_format.h>

#include <algorithm>
#include <utility>

#include "server/mvcc/compare_task.h"
#include "tests/server/mvcc/counting_backend.h"
#include "tests/server/mvcc/fixture.h"

namespace quorate::server::mvcc {
namespace {

class RangeTaskTest : public StoreTest {
 protected:
  static constexpr std::size_t kValueBytes = 6000;

  static std::string Name(int i) { return "k" + std::to_string(100000 + i); }

  // Later keys have smaller values, and key i has revision i + 2.
  void Fill(int keys, std::size_t value_bytes = kValueBytes) {
    leases_.known = {LeaseId{7}, LeaseId{8}};
    for (int i = 0; i < keys; ++i) {
      std::string value = Name(keys - i);
      value.resize(value_bytes, 'v');
      Put(Name(i), value, 7);
    }
  }
  // Opens the store again, with empty caches, on a backend that counts.
  void BeginCounting() {
    ASSERT_TRUE(backend_->Flush(storage::Backend::Wait::kYes).ok());
    store_.reset();
    auto backend = std::make_unique<CountingBackend>(storage_);
    read_ = backend.get();
    backend_ = std::move(backend);
    store_ = Store::Open({backend_.get(), &batch_, &leases_}).value();
  }

  // Runs the task in slices, and notes how many there were and the most that one of them read.
  template <typename Task>
  Status RunInSlices(Task& task) {
    slices_ = 0;
    slice_bytes_max_ = 0;
    for (bool done = false; !done; ++slices_) {
      const std::size_t before = read_->bytes;
      ReadBudget budget(ReadBudget::kSlice);
      done = TRY(task.Step(budget));
      slice_bytes_max_ = std::max(slice_bytes_max_, read_->bytes - before);
    }
    return {};
  }
  etcdserverpb::RangeResponse Read(const std::string& options) {
    etcdserverpb::RangeRequest request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(options, &request));
    if (request.key().empty()) request.set_key("k");
    request.set_range_end("l");
    BeginCounting();
    const auto task = store_->StartRange(RangeQuery::FromProto(request)).value();
    EXPECT_TRUE(RunInSlices(*task).ok());
    etcdserverpb::RangeResponse response;
    EXPECT_TRUE(response.ParseFromString(task->Take().body));
    return response;
  }
  bool Holds(const std::string& text) {
    etcdserverpb::Compare compare;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &compare));
    compare.set_key("k");
    compare.set_range_end("l");
    BeginCounting();
    CompareTask task(*store_, compare, store_->view());
    EXPECT_TRUE(RunInSlices(task).ok());
    return task.holds();
  }

  CountingBackend* read_ = nullptr;
  int slices_ = 0;
  std::size_t slice_bytes_max_ = 0;
};

TEST_F(RangeTaskTest, KeysOnlyReadsNoRecordAndLosesNoField) {
  Fill(50);
  Put(Name(3), "again", 7);
  for (const std::string revision : {"revision: 0", "revision: 51"}) {
    etcdserverpb::RangeResponse expected = Read(revision);
    EXPECT_EQ(read_->records, 50U);
    for (mvccpb::KeyValue& kv : *expected.mutable_kvs()) kv.clear_value();
    EXPECT_EQ(Read(revision + " keys_only: true").DebugString(), expected.DebugString());
    EXPECT_EQ(read_->records, 0U) << revision;
  }
}

TEST_F(RangeTaskTest, KeysOnlyReadsTheRecordsOfKeysThatHaveSinceBeenDeletedOrChangedTheirLease) {
  Fill(50);
  Put(Name(3), "again", 8);
  Delete(Name(4));
  const auto response = Read("revision: 51 keys_only: true");
  EXPECT_EQ(read_->records, 2U);
  EXPECT_EQ(response.kvs(3).lease(), 7);
  EXPECT_EQ(response.kvs(4).create_revision(), 6);
}

TEST_F(RangeTaskTest, FiltersAndSortsByNumbersReadOnlyTheRowsThatAreReturned) {
  Fill(200);
  for (const char* options :
       {"min_mod_revision: 197", "max_create_revision: 6", "limit: 5 sort_order: DESCEND",
        "limit: 5 sort_target: CREATE sort_order: ASCEND min_create_revision: 9",
        "limit: 5 sort_target: VERSION sort_order: DESCEND", "limit: 5 sort_target: MOD"}) {
    const auto response = Read(options);
    EXPECT_EQ(response.kvs_size(), 5) << options;
    EXPECT_EQ(response.count(), 200) << options;
    EXPECT_EQ(read_->records, 5U) << options;
  }
}

TEST_F(RangeTaskTest, NoSliceReadsMoreThanAMebibyteAndARow) {
  Fill(600);
  for (const char* options : {"", "sort_target: MOD sort_order: DESCEND", "sort_target: VALUE",
                              "limit: 1 sort_target: VALUE sort_order: ASCEND"}) {
    EXPECT_EQ(Read(options).count(), 600);
    EXPECT_LE(slice_bytes_max_, (1U << 20U) + kValueBytes) << options;
    EXPECT_GE(read_->records, 600U) << options;
  }
  EXPECT_TRUE(Holds("target: VALUE result: GREATER value: 'a'"));
  EXPECT_LE(slice_bytes_max_, (1U << 20U) + kValueBytes);
  EXPECT_EQ(read_->records, 600U);
}

TEST_F(RangeTaskTest, OnlyASmallAnswerFillsTheRecordCache) {
  Fill(300, 1000);
  BeginCounting();
  const auto records_read = [this](std::int64_t limit) {
    EXPECT_TRUE(store_->Range({.key = "k", .range_end = "l", .limit = limit}).ok());
    return std::exchange(read_->records, 0);
  };
  EXPECT_EQ(records_read(0), 300U);
  EXPECT_EQ(records_read(100), 100U);
  EXPECT_EQ(records_read(0), 200U);
}

// A sort by value held every value of the range, to return a few.
TEST_F(RangeTaskTest, ASortByValueHoldsOnlyAsManyValuesAsItReturns) {
  Fill(200);
  const RangeQuery query{.key = "k",
                         .range_end = "l",
                         .limit = 3,
                         .order = RangeQuery::Order::kAscend,
                         .target = RangeQuery::Target::kValue,
                         .keys_only = true,
                         .bytes_max = 3 * kValueBytes};
  EXPECT_EQ(Range(query), "k100199= k100198= k100197= count=200 more");
}

TEST(RankingTest, SortsInStepsAndKeepsTheOrderOfEqualRows) {
  const std::vector<KeyEntry> entries(1000);
  Ranking ranking(/*descending=*/true, 600);
  ReadBudget unlimited(ReadBudget::kUnlimited);
  for (std::size_t i = 0; i < entries.size(); ++i) {
    ranking.Offer({&entries[i], 1, static_cast<std::int64_t>(i % 2)}, {}, unlimited);
    ASSERT_LE(ranking.size(), 600U);
  }
  int steps = 1;
  for (ReadBudget budget(80); !ranking.Sort(budget); budget = ReadBudget(80)) ++steps;
  EXPECT_EQ(steps, 60);
  EXPECT_EQ(ranking.row_bytes(), 600U);
  for (std::size_t i = 0; i < 600; ++i) {
    ASSERT_EQ(&ranking.entry(i), &entries[i < 500 ? 2 * i + 1 : 2 * (i - 500)]) << i;
  }
}

TEST_F(RangeTaskTest, AnAnswerThatIsTooLargeIsRefusedWithItsSizeBeforeAnyRecordIsRead) {
  Fill(100);
  const std::size_t bytes = Read("").ByteSizeLong();
  BeginCounting();
  RangeQuery query{.key = "k", .range_end = "l", .bytes_max = bytes - 1};
  EXPECT_EQ(Range(query), AnswerTooLarge(bytes, bytes - 1).message);
  query.target = RangeQuery::Target::kValue;
  EXPECT_EQ(Range(query), AnswerTooLarge(bytes, bytes - 1).message);
  EXPECT_EQ(read_->records, 0U);
  query.bytes_max = bytes;
  EXPECT_TRUE(store_->Range(query).ok());
}

TEST_F(RangeTaskTest, DeletedKeysCountAsWork) {
  Fill(1000, 10);
  const Revision before = store_->revision();
  Delete("k", "l");
  Put("a", "after the deletion");
  const auto steps = [this](const RangeQuery& query) {
    const auto task = store_->StartRange(query).value();
    int count = 1;
    while (!*task->Step(100)) ++count;
    return count;
  };
  EXPECT_GE(steps({.key = "k", .range_end = "l"}), 10);
  EXPECT_GE(steps({.key = "k", .range_end = "l", .revision = Revision{1}, .count_only = true}), 10);
  EXPECT_GE(steps({.key = "k", .range_end = "l", .revision = before, .count_only = true}), 10);
}

// Each page counted all keys behind it, so the work of a list grew with the square of its length.
TEST_F(RangeTaskTest, LaterPagesOfAListDoNotCountTheRestAgain) {
  constexpr int kKeys = 4000;
  Fill(kKeys, 10);
  const Revision at = store_->revision();
  // No leaf of the index is as it was, so counting must look at every key.
  for (int i = 0; i < kKeys; i += 20) Delete(Name(i));
  // The pages in between go to other members.
  for (int first = 0; first < 2000; first += 30) {
    const std::string key = Name(first);
    const auto task =
        store_->StartRange({.key = key, .range_end = "l", .limit = 10, .revision = at}).value();
    ReadBudget budget(ReadBudget::kUnlimited);
    ASSERT_TRUE(*task->Measure(budget));
    const std::size_t units = ReadBudget::kUnlimited - budget.left();
    EXPECT_TRUE(first == 0 ? units > kKeys : units < 100) << first << ": " << units;
    ASSERT_EQ(Range({.key = key, .range_end = "l", .revision = at, .count_only = true}),
              "count=" + std::to_string(kKeys - first));
    ASSERT_TRUE(*task->Step(ReadBudget::kUnlimited));
    ASSERT_EQ(task->Take().count, kKeys - first);
  }
  EXPECT_EQ(Range({.key = "k", .range_end = "l", .count_only = true}), "count=3800");
  EXPECT_EQ(Range({.key = "m", .range_end = "l", .count_only = true}), "count=0");
}

TEST_F(RangeTaskTest, ComparesUseTheIndexWhereItCanDecide) {
  Fill(200);
  for (const char* compare :
       {"target: VERSION version: 1", "target: MOD result: GREATER mod_revision: 1",
        "target: CREATE result: LESS create_revision: 202", "target: LEASE lease: 7",
        "target: VALUE result: NOT_EQUAL value: 'short'"}) {
    EXPECT_TRUE(Holds(compare)) << compare;
    EXPECT_EQ(read_->records, 0U) << compare;
  }
  EXPECT_FALSE(Holds("target: CREATE result: LESS create_revision: 201")) << "the last key";
}

TEST_F(RangeTaskTest, ACompareEndsAtTheFirstKeyThatFailsIt) {
  Fill(200);
  EXPECT_FALSE(Holds("target: VALUE result: LESS value: 'a'"));
  EXPECT_EQ(read_->records, 1U);
  EXPECT_FALSE(Holds("target: VALUE result: GREATER value: 'k100190z'"));
  EXPECT_LE(read_->records, 65U) << "the first, and one batch";
}

// Members must take the same branch, whether or not they have restarted.
TEST_F(RangeTaskTest, ACompareSeesALeaseThatTheIndexHasForgotten) {
  Fill(1);
  leases_.known.clear();
  EXPECT_TRUE(Holds("target: LEASE lease: 7"));
}

}  // namespace
}  // namespace quorate::server::mvcc
