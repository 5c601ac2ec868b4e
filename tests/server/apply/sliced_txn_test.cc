// Transactions whose compares and ranges take many steps, compared with a naive model.
#include <google/protobuf/text_format.h>

#include <map>
#include <random>

#include "foundation/base/bytes.h"
#include "tests/server/apply/machine.h"
#include "tests/server/apply/read_whole.h"

namespace quorate::server::apply {
namespace {

using etcdserverpb::Compare;
using etcdserverpb::TxnRequest;
using etcdserverpb::TxnResponse;

// TxnModel: carries out a transaction on a map, and makes the whole response at once.
class TxnModel {
 public:
  std::string Run(const TxnRequest& request) {
    before_ = keys_;
    main_ = revision_ + 1;
    TxnResponse response;
    RunBranch(request, response);
    response.mutable_header()->set_cluster_id(0xc);
    response.mutable_header()->set_member_id(0xa);
    response.mutable_header()->set_revision(revision_);
    response.mutable_header()->set_raft_term(2);
    return response.SerializeAsString();
  }

 private:
  using Keys = std::map<std::string, mvccpb::KeyValue>;

  template <typename Request>
  static std::vector<mvccpb::KeyValue> Select(const Keys& keys, const Request& request) {
    std::vector<mvccpb::KeyValue> found;
    for (const auto& [key, kv] : keys) {
      if (KeyRange::FromEtcd(request.key(), request.range_end()).Contains(key)) found.push_back(kv);
    }
    return found;
  }

  bool Holds(const Compare& compare) const {
    std::vector<mvccpb::KeyValue> found = Select(before_, compare);
    if (found.empty() && compare.target() == Compare::VALUE) return false;
    if (found.empty()) found.emplace_back();
    return std::ranges::all_of(found, [&compare](const mvccpb::KeyValue& kv) {
      const std::strong_ordering by_target[] = {
          kv.version() <=> compare.version(), kv.create_revision() <=> compare.create_revision(),
          kv.mod_revision() <=> compare.mod_revision(), kv.value() <=> compare.value(),
          kv.lease() <=> compare.lease()};
      const std::strong_ordering order = by_target[compare.target()];
      const bool by_result[] = {std::is_eq(order), std::is_gt(order), std::is_lt(order),
                                std::is_neq(order)};
      return by_result[compare.result()];
    });
  }

  void RunBranch(const TxnRequest& request, TxnResponse& response) {
    response.mutable_header();
    response.set_succeeded(
        std::ranges::all_of(request.compare(), [this](const Compare& one) { return Holds(one); }));
    for (const auto& operation : response.succeeded() ? request.success() : request.failure()) {
      etcdserverpb::ResponseOp& out = *response.add_responses();
      if (operation.has_request_txn()) {
        RunBranch(operation.request_txn(), *out.mutable_response_txn());
      } else if (operation.has_request_put()) {
        Put(operation.request_put(), *out.mutable_response_put());
      } else if (operation.has_request_range()) {
        Range(operation.request_range(), *out.mutable_response_range());
      } else {
        Delete(operation.request_delete_range(), *out.mutable_response_delete_range());
      }
    }
  }

  void Put(const etcdserverpb::PutRequest& put, etcdserverpb::PutResponse& response) {
    mvccpb::KeyValue& kv = keys_[put.key()];
    if (put.prev_kv() && kv.version() > 0) *response.mutable_prev_kv() = kv;
    revision_ = main_;
    if (kv.version() == 0) kv.set_create_revision(main_);
    kv.set_key(put.key());
    kv.set_mod_revision(main_);
    kv.set_version(kv.version() + 1);
    kv.set_value(put.value());
    kv.set_lease(put.lease());
    response.mutable_header()->set_revision(revision_);
  }

  void Range(const etcdserverpb::RangeRequest& range, etcdserverpb::RangeResponse& response) {
    for (mvccpb::KeyValue& kv : Select(keys_, range)) {
      response.set_count(response.count() + 1);
      response.set_more(range.limit() > 0 && response.count() > range.limit());
      if (range.keys_only()) kv.clear_value();
      if (!response.more()) *response.add_kvs() = kv;
    }
    response.mutable_header()->set_revision(revision_);
  }

  void Delete(const etcdserverpb::DeleteRangeRequest& request,
              etcdserverpb::DeleteRangeResponse& response) {
    for (const mvccpb::KeyValue& kv : Select(keys_, request)) {
      if (request.prev_kv()) *response.add_prev_kvs() = kv;
      response.set_deleted(response.deleted() + 1);
      keys_.erase(kv.key());
      revision_ = main_;
    }
    response.mutable_header()->set_revision(revision_);
  }

  Keys keys_;
  Keys before_;
  std::int64_t revision_ = 1;
  std::int64_t main_ = 0;
};

class SlicedTxnTest : public testing::Test {
 protected:
  static TxnRequest Parse(const std::string& text) {
    TxnRequest request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request));
    return request;
  }
  // The request's ID is the entry's index.
  raft::Entry Entry(RequestField field, const google::protobuf::Message& request) {
    raft::Entry entry;
    entry.index = LogIndex{machine_.applier().position().index.value + 1};
    entry.term = Term{2};
    entry.data = raft::Payload(MakeRequest(field, request.SerializeAsString(), entry.index.value));
    return entry;
  }
  void Fill(int keys, std::size_t value_bytes) {
    for (int i = 0; i < keys; ++i) {
      ASSERT_TRUE(machine_.Put("k" + std::to_string(i), std::string(value_bytes, 'v')).ok());
    }
  }
  void CompactAll() {
    etcdserverpb::CompactionRequest request;
    request.set_revision(machine_.store().revision().value);
    Applier& applier = machine_.applier();
    ASSERT_TRUE(applier.ApplyEntry(Entry(RequestField::kCompaction, request)).fatal.ok());
    ASSERT_TRUE(applier.Commit().ok());
    while (applier.maintenance_due()) ASSERT_TRUE(applier.Maintain(5).ok());
  }

  std::int64_t Draw(std::int64_t below) { return static_cast<std::int64_t>(random_()) % below; }
  template <typename Request>
  void DrawKeys(Request& request) {
    request.set_key(std::string(1, static_cast<char>('a' + Draw(12))));
    if (Draw(2) == 0) request.set_range_end(std::string(1, static_cast<char>('a' + Draw(14))));
  }
  // Rows of this size make many messages about 128 bytes long, where a length takes one more byte.
  std::string DrawValue() {
    return std::string(static_cast<std::size_t>(Draw(3) == 0 ? Draw(2) : 95 + Draw(20)), 'v');
  }
  void DrawCompare(Compare& compare) {
    DrawKeys(compare);
    compare.set_target(static_cast<Compare::CompareTarget>(Draw(5)));
    compare.set_result(static_cast<Compare::CompareResult>(Draw(4)));
    const std::int64_t revision = machine_.store().revision().value - Draw(8);
    if (compare.target() == Compare::VERSION) compare.set_version(Draw(3));
    if (compare.target() == Compare::CREATE) compare.set_create_revision(revision);
    if (compare.target() == Compare::MOD) compare.set_mod_revision(revision);
    if (compare.target() == Compare::VALUE) compare.set_value(DrawValue());
    if (compare.target() == Compare::LEASE) compare.set_lease(Draw(3));
  }
  void DrawOperation(etcdserverpb::RequestOp& operation, int depth, bool read_only) {
    const std::int64_t dice = read_only ? 0 : Draw(depth < 3 ? 10 : 8);
    if (dice < 3) {
      auto& range = *operation.mutable_request_range();
      DrawKeys(range);
      range.set_limit(Draw(4));
      range.set_keys_only(Draw(2) == 0);
    } else if (dice < 7) {
      auto& put = *operation.mutable_request_put();
      put.set_key(std::string(1, static_cast<char>('a' + Draw(12))));
      put.set_value(DrawValue());
      put.set_lease(Draw(3));
      put.set_prev_kv(Draw(2) == 0);
    } else if (dice < 8) {
      DrawKeys(*operation.mutable_request_delete_range());
      operation.mutable_request_delete_range()->set_prev_kv(Draw(2) == 0);
    } else {
      *operation.mutable_request_txn() = DrawTxn(depth + 1, false);
    }
  }
  TxnRequest DrawTxn(int depth, bool read_only) {
    TxnRequest request;
    for (auto n = Draw(3); n > 0; --n) DrawCompare(*request.add_compare());
    for (auto n = Draw(5); n > 0; --n) DrawOperation(*request.add_success(), depth, read_only);
    for (auto n = Draw(5); n > 0; --n) DrawOperation(*request.add_failure(), depth, read_only);
    return request;
  }

  Machine machine_;
  std::mt19937 random_{28};  // NOLINT: a fixed seed replays
};

TEST_F(SlicedTxnTest, ResponsesAreThoseOfTheModelWhateverHappensWhileTheyAreRead) {
  Applier& applier = machine_.applier();
  for (const std::int64_t id : {1, 2}) {
    etcdserverpb::LeaseGrantRequest grant;
    grant.set_id(id);
    grant.set_ttl(60);
    ASSERT_EQ(machine_.Ask({}, RequestField::kLeaseGrant, grant), "ok");
  }
  TxnModel model;
  std::map<std::uint64_t, std::string> expected;
  std::vector<Outcome> finished;
  std::unique_ptr<ResponseTask> read;
  std::string expected_read;
  for (int step = 0; step < 3000; ++step) {
    const TxnRequest request = DrawTxn(0, false);
    const raft::Entry entry = Entry(RequestField::kTxn, request);
    expected[entry.index.value] = model.Run(request);
    while (step % 2 == 0 && !applier.Prepare(entry)) {
    }
    Outcome outcome = applier.ApplyEntry(entry, static_cast<std::size_t>(Draw(100)));
    if (outcome.answered) finished.push_back(std::move(outcome));
    if (Draw(3) == 0) {
      ASSERT_TRUE(applier.Commit().ok());
    }
    if (Draw(10) == 0) CompactAll();
    if (Draw(10) == 0) {
      ASSERT_TRUE(applier.ContinueResponses(finished).ok());
    }

    if (read == nullptr) {
      const TxnRequest read_only = DrawTxn(0, true);
      expected_read = model.Run(read_only);
      read = applier.reads().StartTxn(read_only, Term{2});
    }
    mvcc::ReadBudget budget(static_cast<std::size_t>(1 + Draw(30)));
    if (*read->Advance(budget) == ResponseTask::Next::kSendLast) {
      ASSERT_EQ(std::exchange(read, nullptr)->Take(), expected_read) << step;
    }
  }
  while (applier.responses_due()) ASSERT_TRUE(applier.ContinueResponses(finished).ok());
  ASSERT_EQ(finished.size(), expected.size());
  for (const Outcome& outcome : finished) {
    ASSERT_EQ(*outcome.response, expected.at(outcome.request_id)) << outcome.request_id;
  }
}

TEST_F(SlicedTxnTest, AWriteIsAppliedAtOnceAndItsRangesAreReadInSlices) {
  Fill(40, 100'000);
  const TxnRequest request = Parse(
      "success { request_delete_range { key: 'k' range_end: 'l' prev_kv: true } }"
      "success { request_range { key: 'k' range_end: 'l' revision: 41 } }");
  Applier& applier = machine_.applier();
  const raft::Entry entry = Entry(RequestField::kTxn, request);
  EXPECT_FALSE(applier.ApplyEntry(entry, mvcc::ReadBudget::kFirstSlice).answered);
  EXPECT_EQ(machine_.Content(), "");
  CompactAll();
  std::vector<Outcome> finished;
  int slices = 0;
  for (; applier.responses_due(); ++slices) ASSERT_TRUE(applier.ContinueResponses(finished).ok());
  EXPECT_GE(slices, 7) << "8 MB";
  TxnResponse response;
  ASSERT_TRUE(response.ParseFromString(*finished.at(0).response));
  EXPECT_EQ(response.responses(0).response_delete_range().prev_kvs_size(), 40);
  EXPECT_EQ(response.responses(1).response_range().kvs_size(), 40);
  EXPECT_TRUE(applier.maintenance_due()) << "the compaction has waited";
}

TEST_F(SlicedTxnTest, AResponseThatIsNoLongerWantedReleasesTheStore) {
  Fill(3, 10);
  const TxnRequest request = Parse("success { request_range { key: 'k' range_end: 'l' } }");
  Applier& applier = machine_.applier();
  EXPECT_FALSE(applier.ApplyEntry(Entry(RequestField::kTxn, request), 1).answered);
  EXPECT_FALSE(machine_.store().idle());
  applier.AbandonReads();
  EXPECT_TRUE(machine_.store().idle());

  EXPECT_FALSE(applier.ApplyEntry(Entry(RequestField::kTxn, request), 1).answered);
  machine_.client_waits = false;
  std::vector<Outcome> finished;
  ASSERT_TRUE(applier.ContinueResponses(finished).ok());
  EXPECT_TRUE(finished.empty());
  EXPECT_TRUE(machine_.store().idle());
}

constexpr const char* kNestedCompareOfAllValues =
    "success { request_txn {"
    "  compare { key: 'k' range_end: 'l' target: VALUE result: GREATER value: 'a' }"
    "  success { request_put { key: 'held' } } } }";

TEST_F(SlicedTxnTest, TheComparesOfAWriteAreEvaluatedInSlicesAndOnlyOnce) {
  Fill(40, 100'000);
  const std::uint64_t ranges = machine_.store().counts().ranges;
  const raft::Entry entry = Entry(RequestField::kTxn, Parse(kNestedCompareOfAllValues));
  int slices = 1;
  while (!machine_.applier().Prepare(entry)) ++slices;
  EXPECT_GE(slices, 4) << "4 MB";
  EXPECT_FALSE(machine_.store().Latest("held").has_value());
  EXPECT_TRUE(machine_.applier().ApplyEntry(entry).response.ok());
  EXPECT_TRUE(machine_.store().Latest("held").has_value());
  EXPECT_EQ(machine_.store().counts().ranges - ranges, 1U);
}

TEST_F(SlicedTxnTest, AWriteThatWillBeRefusedGetsOnlyItsFirstSlice) {
  Fill(40, 100'000);
  etcdserverpb::AlarmRequest alarm;
  alarm.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
  alarm.set_alarm(etcdserverpb::NOSPACE);
  alarm.set_memberid(0xa);
  ASSERT_EQ(machine_.Ask({}, RequestField::kAlarm, alarm), "ok");
  const raft::Entry entry = Entry(RequestField::kTxn, Parse(kNestedCompareOfAllValues));
  EXPECT_TRUE(machine_.applier().Prepare(entry));
  EXPECT_EQ(machine_.applier().ApplyEntry(entry).response.error(), errors::NoSpace());
}

// Such a transaction was refused after 15 s and 2.6 GB, with the numbers of its last range.
TEST_F(SlicedTxnTest, AnOversizedReadIsRefusedInOneSliceWithItsWholeSize) {
  Fill(20, 1'000'000);
  TxnRequest request;
  const auto add_range = [&request] {
    request.add_success()->mutable_request_range()->set_key("k");
    request.mutable_success()->rbegin()->mutable_request_range()->set_range_end("l");
  };
  const std::size_t empty = ReadWhole(machine_.applier().reads(), request, Term{2})->size();
  add_range();
  const std::size_t each = ReadWhole(machine_.applier().reads(), request, Term{2})->size() - empty;
  while (request.success_size() < 128) add_range();
  mvcc::ReadBudget budget(mvcc::ReadBudget::kSlice);
  const auto task = machine_.applier().reads().StartTxn(request, Term{2});
  ASSERT_EQ(*task->Advance(budget), ResponseTask::Next::kReserveSort);
  EXPECT_EQ(task->Advance(budget).error(),
            mvcc::AnswerTooLarge(empty + 128 * each, mvcc::kAnswerBytesMax));
}

}  // namespace
}  // namespace quorate::server::apply
