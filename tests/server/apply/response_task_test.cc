// A response that refers to cached records, or is taken in parts, has the same bytes as a plain
// one.
#include "server/apply/response_task.h"

#include <google/protobuf/text_format.h>

#include "tests/server/apply/machine.h"

namespace quorate::server::apply {
namespace {

class LargeResponseTest : public testing::Test {
 protected:
  // 6 MB in records that are shared, and 100 KB in records that are copied.
  void SetUp() override {
    for (int i = 0; i < 600; ++i) {
      const std::string value(i % 2 == 0 ? 20'000 : 300, static_cast<char>(i));
      ASSERT_TRUE(machine_.Put("k" + std::to_string(i), value).ok());
    }
  }

  template <typename Request>
  static Request Parse(const std::string& text) {
    Request request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request));
    return request;
  }

  // Reads a range as the KV service does.
  static std::string ReadInSteps(const Reads& reads, const etcdserverpb::RangeRequest& request) {
    const auto task = reads.StartRange(request, Term{2}).value();
    task->AllowLazy();
    for (bool done = false; !done;) {
      mvcc::ReadBudget budget(mvcc::ReadBudget::kFirstSlice);
      done = task->Step(budget).value();
    }
    return task->is_lazy() ? task->TakePart()->ReadAll() : task->Take();
  }

  using Parts = std::vector<std::string>;
  // Takes each part as soon as it is ready. `task` is the response, or steps it.
  template <typename Task>
  static Result<Parts> ReadInParts(Task& task, ResponseTask& response) {
    response.AllowParts();
    Parts parts;
    std::size_t bytes = 0;
    for (bool done = false; !done;) {
      mvcc::ReadBudget budget(mvcc::ReadBudget::kFirstSlice);
      done = TRY(task.Step(budget));
      if (!done && !response.part_ready()) continue;
      bytes += parts.emplace_back(response.TakePart()->ReadAll()).size();
      if (!done || parts.size() > 1) {
        EXPECT_EQ(bytes <=> response.size(),
                  done ? std::strong_ordering::equal : std::strong_ordering::less);
      }
    }
    return parts;
  }
  static Result<Parts> ReadInParts(const Reads& reads, const etcdserverpb::RangeRequest& request) {
    const auto task = TRY(reads.StartRange(request, Term{2}));
    return ReadInParts(*task, *task);
  }
  static std::string Joined(const Parts& parts) {
    std::string whole;
    for (const std::string& part : parts) whole += part;
    return whole;
  }

  // Opens the machine's database again, without its leases.
  std::unique_ptr<mvcc::Store> OpenWithoutLeases() {
    return mvcc::Store::Open(
               {.backend = &machine_.backend(), .batch = &batch_, .leases = &no_leases_})
        .value();
  }
  void PutLeased(const std::string& key) {
    const auto grant = Parse<etcdserverpb::LeaseGrantRequest>("ID: 5 TTL: 60");
    ASSERT_EQ(machine_.Ask({}, RequestField::kLeaseGrant, grant), "ok");
    ASSERT_TRUE(machine_.Put(key, "leased", 5).ok());
    ASSERT_TRUE(machine_.applier().Commit().ok());
  }

  Machine machine_;
  sim::Clock clock_;
  lease::Lessor no_leases_{lease::Options{}, clock_};
  storage::Batch batch_;
};

TEST_F(LargeResponseTest, SharedRecordsGiveTheSameBytes) {
  const Reads& reads = machine_.applier().reads();
  for (const std::string options :
       {"", "limit: 10", "limit: 550", "sort_target: MOD sort_order: DESCEND",
        "sort_target: VALUE sort_order: ASCEND limit: 550"}) {
    const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l' " + options);
    EXPECT_TRUE(ReadInSteps(reads, request) == reads.Range(request, Term{2}).value()) << options;
  }
}

// A database from etcd can have such keys. The index drops their lease, and the record keeps it.
TEST_F(LargeResponseTest, ReturnsAKeyWhoseLeaseDoesNotExist) {
  PutLeased("k1");
  const auto store = OpenWithoutLeases();
  const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l'");
  etcdserverpb::RangeResponse response;
  ASSERT_TRUE(response.ParseFromString(ReadInSteps(Reads(*store, {}), request)));
  ASSERT_EQ(response.kvs_size(), 600);
  EXPECT_EQ(response.kvs(1).lease(), 5);
}

TEST_F(LargeResponseTest, PartsOfARangeGiveTheSameBytes) {
  const Reads& reads = machine_.applier().reads();
  for (const std::string options : {"", "limit: 550", "sort_target: MOD sort_order: DESCEND",
                                    "sort_target: VALUE sort_order: ASCEND limit: 550"}) {
    const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l' " + options);
    const Parts parts = ReadInParts(reads, request).value();
    EXPECT_GT(parts.size(), 10U) << options;
    EXPECT_TRUE(Joined(parts) == reads.Range(request, Term{2}).value()) << options;
  }
}

TEST_F(LargeResponseTest, PartsMayReferToCachedRecords) {
  for (int i = 0; i < 1200; ++i) {
    ASSERT_TRUE(machine_.Put("k" + std::to_string(i) + "-", std::string(900, 'v')).ok());
  }
  const Reads& reads = machine_.applier().reads();
  const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l'");
  const auto task = reads.StartRange(request, Term{2}).value();
  task->AllowLazy();
  const Parts parts = ReadInParts(*task, *task).value();
  EXPECT_GT(parts.size(), 2U);
  EXPECT_TRUE(Joined(parts) == reads.Range(request, Term{2}).value());
}

TEST_F(LargeResponseTest, PartsOfATxnGiveTheSameBytes) {
  const Reads& reads = machine_.applier().reads();
  const std::string all = "success { request_range { key: 'k' range_end: 'l' } }";
  const std::string keys = "success { request_range { key: 'k' range_end: 'l' keys_only: true } }";
  const std::string none = "success { request_range { key: 'x' range_end: 'y' } }";
  const auto request = Parse<etcdserverpb::TxnRequest>(keys + all + keys + all + none);
  const auto task = reads.StartTxn(request, Term{2});
  const Parts parts = ReadInParts(*task, task->response()).value();
  EXPECT_GT(parts.size(), 20U);
  EXPECT_TRUE(Joined(parts) == reads.Txn(request, Term{2}).value());
}

// The index keeps no counters for the revision before a change of the lease.
TEST_F(LargeResponseTest, AResponseOfUncertainSizeIsWrittenWhole) {
  PutLeased("k1");
  const Reads& reads = machine_.applier().reads();
  const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l' revision: 601");
  const Parts parts = ReadInParts(reads, request).value();
  ASSERT_EQ(parts.size(), 1U);
  EXPECT_TRUE(parts[0] == reads.Range(request, Term{2}).value());
}

TEST_F(LargeResponseTest, ADroppedLeaseThatACheckpointHidesFailsOneResponseAtMost) {
  PutLeased("k1");
  const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l'");
  auto store = OpenWithoutLeases();
  const Parts whole = ReadInParts(Reads(*store, {}), request).value();
  EXPECT_EQ(whole.size(), 1U);

  ASSERT_TRUE(store->CheckpointStep(1000));
  ASSERT_TRUE(machine_.backend().Commit(batch_, machine_.backend().position()).ok());
  batch_.Clear();
  store = OpenWithoutLeases();
  const Result<Parts> first = ReadInParts(Reads(*store, {}), request);
  ASSERT_FALSE(first.ok());
  EXPECT_EQ(first.error().code, Code::kUnavailable);
  EXPECT_TRUE(ReadInParts(Reads(*store, {}), request).value() == whole);
}

}  // namespace
}  // namespace quorate::server::apply
