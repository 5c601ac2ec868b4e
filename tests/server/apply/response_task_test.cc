// A response that is kept in pieces, or is taken in parts, has the same bytes as a plain one.
#include "server/apply/response_task.h"

#include <google/protobuf/text_format.h>

#include "server/apply/txn.h"
#include "server/mvcc/write_txn.h"
#include "tests/server/apply/machine.h"
#include "tests/server/apply/read_whole.h"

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
    for (bool done = false; !done;) {
      mvcc::ReadBudget budget(mvcc::ReadBudget::kFirstSlice);
      done = task->Advance(budget).value() == ResponseTask::Next::kSendLast;
    }
    return !task->is_flat() ? task->TakePart()->ReadAll() : task->Take();
  }

  using Parts = std::vector<std::string>;
  // Takes each part as soon as it is ready.
  static Result<Parts> ReadInParts(
      ResponseTask& response, const std::function<void()>& after_part = [] {}) {
    Parts parts;
    std::size_t bytes = 0;
    for (bool done = false; !done;) {
      mvcc::ReadBudget budget(mvcc::ReadBudget::kFirstSlice);
      const ResponseTask::Next next = TRY(response.Advance(budget));
      if (next == ResponseTask::Next::kReserveOutput) response.WriteInParts();
      done = next == ResponseTask::Next::kSendLast;
      if (!done && next != ResponseTask::Next::kSendPart) continue;
      after_part();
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
    return ReadInParts(*task);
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
    EXPECT_TRUE(Joined(*parts) == ReadWhole(reads, request, Term{2}).value());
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
    EXPECT_TRUE(ReadInSteps(reads, request) == ReadWhole(reads, request, Term{2}).value())
        << options;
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
    EXPECT_TRUE(Joined(parts) == ReadWhole(reads, request, Term{2}).value()) << options;
  }
}

TEST_F(LargeResponseTest, PartsOfSmallRecordsGiveTheSameBytes) {
  for (int i = 0; i < 1200; ++i) {
    ASSERT_TRUE(machine_.Put("k" + std::to_string(i) + "-", std::string(900, 'v')).ok());
  }
  const Reads& reads = machine_.applier().reads();
  const auto request = Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l'");
  const auto task = reads.StartRange(request, Term{2}).value();
  const Parts parts = ReadInParts(*task).value();
  EXPECT_GT(parts.size(), 2U);
  EXPECT_TRUE(Joined(parts) == ReadWhole(reads, request, Term{2}).value());
}

TEST_F(LargeResponseTest, PartsOfATxnGiveTheSameBytes) {
  const Reads& reads = machine_.applier().reads();
  const std::string all = "success { request_range { key: 'k' range_end: 'l' } }";
  const std::string keys = "success { request_range { key: 'k' range_end: 'l' keys_only: true } }";
  const std::string none = "success { request_range { key: 'x' range_end: 'y' } }";
  const auto request = Parse<etcdserverpb::TxnRequest>(keys + all + keys + all + none);
  const auto task = reads.StartTxn(request, Term{2});
  const Parts parts = ReadInParts(*task).value();
  EXPECT_GT(parts.size(), 20U);
  EXPECT_TRUE(Joined(parts) == ReadWhole(reads, request, Term{2}).value());
}

TEST_F(LargeResponseTest, ManyCachedRangesDoNotMakeOneLargePart) {
  ASSERT_TRUE(machine_.Put("m", std::string(200'000, 'v')).ok());
  std::string text;
  for (int i = 0; i < 100; ++i) text += "success { request_range { key: 'm' range_end: 'n' } }";
  const auto request = Parse<etcdserverpb::TxnRequest>(text);
  const Reads& reads = machine_.applier().reads();
  const std::string expected = ReadWhole(reads, request, Term{2}).value();
  const Parts parts = ReadInParts(*reads.StartTxn(request, Term{2})).value();
  for (const std::string& part : parts) EXPECT_LT(part.size(), 2U << 20U);
  EXPECT_TRUE(Joined(parts) == expected);
}

// The index keeps no counters for the revision before a change of the lease.
TEST_F(LargeResponseTest, RowsWhoseCountersTheIndexLacksAreMeasuredExactly) {
  PutLeased("k1");
  const Reads& reads = machine_.applier().reads();
  for (const std::string options :
       {"", "limit: 550", "sort_target: MOD sort_order: ASCEND limit: 550"}) {
    const auto request =
        Parse<etcdserverpb::RangeRequest>("key: 'k' range_end: 'l' revision: 601 " + options);
    const Parts parts = ReadInParts(reads, request).value();
    EXPECT_GT(parts.size(), 10U) << options;
    EXPECT_TRUE(Joined(parts) == ReadWhole(reads, request, Term{2}).value()) << options;
  }
}

TEST_F(LargeResponseTest, ADetachedResponseOutlivesTheCompactionOfAllItsRows) {
  ASSERT_TRUE(machine_.applier().Commit().ok());
  const auto store = OpenWithoutLeases();  // its cache is empty
  const Reads reads(*store, {});
  std::string text;
  for (const std::string options :
       {"", "keys_only: true", "limit: 7", "count_only: true", "min_create_revision: 300",
        "sort_target: VALUE sort_order: DESCEND", "sort_order: DESCEND limit: 200"})
    text += "success { request_range { key: 'k' range_end: 'l' " + options + " } }";
  const auto request = Parse<etcdserverpb::TxnRequest>(text);
  const std::string expected = ReadWhole(reads, request, Term{2}).value();
  const auto task = reads.StartTxn(request, Term{2});
  const auto commit = [&] {
    CommitBatch();
    store->Committed();
  };
  mvcc::WriteTxn deletion(*store);
  deletion.DeleteRange("k", "l");
  deletion.End();
  mvcc::WriteTxn put(*store);
  put.Put("x", "", LeaseId{});
  ASSERT_TRUE(store->Compact(put.End()).ok());
  commit();
  int parts = 0;
  const auto detach_and_compact = [&] {
    // The first steps leave it half detached.
    mvcc::ReadBudget budget(++parts < 5 ? 100 : mvcc::ReadBudget::kUnlimited);
    EXPECT_EQ(task->Detach(budget).value(), parts >= 5);
    for (; store->compaction_due(); commit()) EXPECT_TRUE(store->CompactStep(1000).ok());
    EXPECT_EQ(store->key_count(), parts < 5 ? 601 : 1);
  };
  EXPECT_TRUE(Joined(ReadInParts(*task, detach_and_compact).value()) == expected);
  EXPECT_TRUE(store->idle());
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
