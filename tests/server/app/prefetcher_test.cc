// Previous values never make the Raft loop read the disk.
#include "server/statemachine/prefetcher.h"

#include <gmock/gmock.h>

#include <memory>
#include <string>
#include <vector>

#include "server/apply/request.h"
#include "tests/server/mvcc/manual_pool.h"
#include "tests/server/watch/fixture.h"

namespace quorate::server::statemachine {
namespace {

using testing::ElementsAre;

// Jobs read views, so this counts the loop's reads.
class LoopReadsBackend final : public storage::MemoryBackend {
 public:
  using MemoryBackend::MemoryBackend;
  Result<bool> Get(storage::Family family, std::string_view key,
                   std::string* value) const override {
    if (family == storage::Family::kRev) ++reads;
    return MemoryBackend::Get(family, key, value);
  }
  std::unique_ptr<storage::Reader> NewLiveView() const override { return NewView(); }

  mutable int reads = 0;
};

// The store has been reopened, so its cache is empty.
class PrefetcherTest : public testing::Test {
 protected:
  PrefetcherTest() {
    store_ = mvcc::Store::Open({&backend_, &batch_, &leases_}).value();
    for (const char* key : {"a", "b", "c", "x"}) Put(key, "old");
    store_ = mvcc::Store::Open({&backend_, &batch_, &leases_}).value();
    hub_ = std::make_unique<watch::Hub>(*store_);
    prefetcher_ = std::make_unique<Prefetcher>(*store_, *hub_, pool_.readers);
    hub_->Create(hub_->Open(sink_), {.key = "a", .range_end = "d", .prev_kv = true});
    sink_.lines.clear();
    backend_.reads = 0;
  }
  void TearDown() override { EXPECT_EQ(backend_.reads, 0); }

  void Commit() {
    ASSERT_TRUE(backend_.Commit(batch_, {LogIndex{++commits_}, Term{1}}).ok());
    batch_.Clear();
    store_->Committed();
  }
  void Put(std::string_view key, std::string_view value) {
    mvcc::WriteTxn txn(*store_);
    txn.Put(key, value, {});
    txn.End();
    Commit();
  }
  void Delete(std::string_view key, std::string_view end) {
    mvcc::WriteTxn txn(*store_);
    txn.DeleteRange(key, end);
    txn.End();
    Commit();
  }
  template <typename Request>
  void Log(apply::RequestField field, const Request& request) {
    raft::Entry& entry = log_.emplace_back();
    entry.index = LogIndex{log_.size()};
    entry.data = raft::Payload(apply::MakeRequest(field, request.SerializeAsString(), 1));
  }
  void LogPut(const std::string& key, bool ignore_value = false) {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    put.set_ignore_value(ignore_value);
    Log(apply::RequestField::kPut, put);
  }
  bool Step(std::size_t first) { return prefetcher_->Step(std::span(log_).subspan(first)); }

  LoopReadsBackend backend_{std::make_shared<storage::MemoryStorage>()};
  storage::Batch batch_;
  watch::NoLeases leases_;
  mvcc::ManualPool pool_;
  watch::FakeSink sink_;
  std::unique_ptr<mvcc::Store> store_;
  std::unique_ptr<watch::Hub> hub_;
  std::unique_ptr<Prefetcher> prefetcher_;
  std::vector<raft::Entry> log_;
  std::uint64_t commits_ = 0;
};

TEST_F(PrefetcherTest, TheRecordsOfSeveralEntriesAreReadAtOnce) {
  LogPut("a");
  etcdserverpb::TxnRequest txn;
  txn.add_success()->mutable_request_put()->set_key("b");
  txn.add_failure()->mutable_request_delete_range()->set_key("c");
  Log(apply::RequestField::kTxn, txn);
  EXPECT_FALSE(Step(0));
  EXPECT_TRUE(prefetcher_->waits());
  EXPECT_EQ(pool_.jobs.size(), 3U);
  pool_.RunOne();
  EXPECT_EQ(pool_.wakes, 1);
  ASSERT_TRUE(Step(0));
  Put("a", "new");
  EXPECT_FALSE(Step(1));
  pool_.RunAll();
  ASSERT_TRUE(Step(1));
  Put("b", "new");
  Delete("c", "");
  EXPECT_THAT(sink_.lines, ElementsAre("w0 @6 put a=new:6 was old", "w0 @7 put b=new:7 was old",
                                       "w0 @8 delete c:8 was old"));
}

TEST_F(PrefetcherTest, AnUnwatchedKeyIsReadOnlyIfItsValueIsKept) {
  LogPut("x");
  LogPut("x", /*ignore_value=*/true);
  EXPECT_TRUE(Step(0));
  EXPECT_TRUE(pool_.jobs.empty());
  EXPECT_FALSE(Step(1));
  pool_.RunAll();
  EXPECT_TRUE(Step(1));
  EXPECT_FALSE(store_->FindUncached("x").has_value());
}

TEST_F(PrefetcherTest, TheResponseToATransactionDelaysNoMember) {
  etcdserverpb::TxnRequest txn;
  etcdserverpb::PutRequest& put = *txn.add_success()->mutable_request_put();
  put.set_key("x");
  put.set_prev_kv(true);
  Log(apply::RequestField::kTxn, txn);
  EXPECT_TRUE(Step(0));
  EXPECT_TRUE(pool_.jobs.empty());
}

TEST_F(PrefetcherTest, ThePreviousValuesOfARangeComeFromThePoolDespiteACompaction) {
  Delete("a", "d");
  Put("a", "new");
  ASSERT_TRUE(store_->Compact(store_->revision()).ok());
  Commit();
  EXPECT_FALSE(store_->compaction_due());
  for (int step = 0; step < 100 && hub_->catch_up_due(); ++step) {
    mvcc::ReadBudget budget(mvcc::ReadBudget::kSlice, pool_.readers);
    ASSERT_TRUE(hub_->CatchUp(100, budget).ok());
    pool_.RunAll();
  }
  EXPECT_THAT(sink_.lines, ElementsAre("w0 @7 delete a:6 was old | delete b:6 was old | "
                                       "delete c:6 was old | put a=new:7"));
  EXPECT_TRUE(store_->compaction_due());
}

}  // namespace
}  // namespace quorate::server::statemachine
