// A response that is kept in pieces, or is taken in parts, has the same bytes as a plain one.
#include "server/apply/response_task.h"

#include <google/protobuf/text_format.h>

#include "server/apply/txn.h"
#include "server/mvcc/write_txn.h"
#include "tests/server/apply/machine.h"

namespace quorate::server::apply {
namespace {

class LargeResponseTest : public testing::Test {
 protected:
  // 6 MB in large records, and 100 KB in small ones.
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
    task->AllowPieces();
    for (bool done = false; !done;) {
      mvcc::ReadBudget budget(mvcc::ReadBudget::kFirstSlice);
      done = task->Step(budget).value();
    }
    return !task->is_flat() ? task->TakePart()->ReadAll() : task->Take();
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
  void CommitBatch() {
    ASSERT_TRUE(machine_.backend().Commit(batch_, machine_.backend().position()).ok());
    batch_.Clear();
  }
  // A member that has just started, and lacks the leases, announces the right size.
  void ExpectExactPartsAfterAStart() {
    const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l'");
    const auto store = OpenWithoutLeases();
    const Reads reads(*store, {});
    const Result<Parts> parts = ReadInParts(reads, request);
    ASSERT_TRUE(parts.ok()) << parts.error().message;
    EXPECT_GT(parts->size(), 10U);
    EXPECT_TRUE(Joined(*parts) == reads.Range(request, Term{2}).value());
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

TEST_F(LargeResponseTest, PiecesGiveTheSameBytes) {
  const Reads& reads = machine_.applier().reads();
  for (const std::string options :
       {"", "limit: 10", "limit: 550", "sort_target: MOD sort_order: DESCEND",
        "sort_target: VALUE sort_order: ASCEND limit: 550"}) {
    const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l' " + options);
    EXPECT_TRUE(ReadInSteps(reads, request) == reads.Range(request, Term{2}).value()) << options;
  }
}

// A database from etcd can have such keys.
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

TEST_F(LargeResponseTest, PartsOfSmallRecordsGiveTheSameBytes) {
  for (int i = 0; i < 1200; ++i) {
    ASSERT_TRUE(machine_.Put("k" + std::to_string(i) + "-", std::string(900, 'v')).ok());
  }
  const Reads& reads = machine_.applier().reads();
  const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l'");
  const auto task = reads.StartRange(request, Term{2}).value();
  task->AllowPieces();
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

// The index dropped a lease that did not exist, so the first large response after a start was
// longer than announced. Go clients reported "unexpected EOF".
TEST_F(LargeResponseTest, AMissingLeaseCountsInTheSizeWithAndWithoutACheckpoint) {
  PutLeased("k1");
  ExpectExactPartsAfterAStart();
  ASSERT_TRUE(OpenWithoutLeases()->CheckpointStep(1000));
  CommitBatch();
  ExpectExactPartsAfterAStart();
  EXPECT_EQ(mvcc::Restore(machine_.backend())->bytes, 0U) << "the start read the history";
}

TEST_F(LargeResponseTest, AMissingLeaseThatAnOlderCheckpointOmitsCountsInTheSize) {
  PutLeased("k1");
  mvcc::KeyIndex without_leases;
  OpenWithoutLeases()->VisitIndex("", [&](mvcc::IndexRow row) {
    row.lease = {};
    without_leases.Append(row, Revision{0});
    return true;
  });
  without_leases.FinishAppends();
  ASSERT_TRUE(mvcc::CheckpointWalk({}, Revision{602}).Step(without_leases, 1000, &batch_));
  batch_.Delete(storage::Family::kIndex, "leases");
  CommitBatch();
  ExpectExactPartsAfterAStart();

  batch_.Put(storage::Family::kIndex, "leases", "the head from before a rollback");
  CommitBatch();
  ExpectExactPartsAfterAStart();
}

// This request failed a CHECK on every member, and again at every start.
TEST_F(LargeResponseTest, APutWithIgnoreLeaseKeepsAMissingLease) {
  PutLeased("k1");
  const auto store = OpenWithoutLeases();
  mvcc::WriteTxn txn(*store);
  EXPECT_TRUE(ApplyPut({.key = "k1", .value = "new", .ignore_lease = true}, txn, no_leases_).ok());
  txn.End();
  const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k1'");
  etcdserverpb::RangeResponse response;
  ASSERT_TRUE(response.ParseFromString(ReadInSteps(Reads(*store, {}), request)));
  EXPECT_EQ(response.kvs(0).value(), "new");
  EXPECT_EQ(response.kvs(0).lease(), 5);
}

TEST_F(LargeResponseTest, APutAttachesAKeyOnceItsMissingLeaseIsGranted) {
  PutLeased("k1");
  ASSERT_TRUE(machine_.Put("k2", "leased", 5).ok());
  ASSERT_TRUE(machine_.applier().Commit().ok());
  const auto store = OpenWithoutLeases();
  ASSERT_TRUE(no_leases_.Grant(LeaseId{5}, 60, batch_).ok());
  mvcc::WriteTxn txn(*store);
  txn.Put("k1", "attached", LeaseId{5});
  txn.Put("k1", "attached once", LeaseId{5});
  txn.Put("k2", "was never attached", LeaseId{});
  txn.End();
  const lease::KeyList keys = no_leases_.Revoke(LeaseId{5}, batch_).value();
  std::string revoked;
  for (const std::string_view key : keys) revoked += key;
  EXPECT_EQ(revoked, "k1");
}

}  // namespace
}  // namespace quorate::server::apply
