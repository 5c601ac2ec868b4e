// Long reads share the loop with each other and with writes.
#include "server/reads/read_queue.h"

#include <google/protobuf/text_format.h>

#include <algorithm>
#include <vector>

#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

class ReadQueueTest : public testing::Test {
 protected:
  std::shared_ptr<TestCall> Put(const std::string& key, const std::string& value) {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    put.set_value(value);
    return CallMethod(member_.router, "/etcdserverpb.KV/Put", put.SerializeAsString());
  }
  // Starts a transaction that compares and reads 8 MB, and takes its first step.
  std::shared_ptr<TestCall> StartLongTxn(const std::string& more = "") {
    for (int i = 0; i < 30; ++i) Put("k" + std::to_string(10 + i), std::string(128U << 10U, 'v'));
    etcdserverpb::TxnRequest request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(
        "compare { key: 'k' range_end: 'l' target: VALUE result: GREATER value: 'a' }"
        "success { request_range { key: 'k' range_end: 'l' } }" +
            more,
        &request));
    auto call = CallMethod(member_.router, "/etcdserverpb.KV/Txn", request.SerializeAsString());
    member_.node.RunOne();
    EXPECT_FALSE(call->reply || call->refusal);
    return call;
  }
  // Starts a range of 5 MB that may be answered in parts, and takes its first step.
  std::shared_ptr<TestCall> StartLargeRange() {
    member_.context.memory.SetLimit(256U << 20U);
    for (int i = 0; i < 6000; ++i) Put("k" + std::to_string(i), std::string(900, 'v'));
    etcdserverpb::RangeRequest request;
    request.set_key("k");
    request.set_range_end("l");
    auto call = CallMethod(member_.router, "/etcdserverpb.KV/Range", request.SerializeAsString());
    member_.node.RunOne();
    return call;
  }

  WholeMember member_;
};

TEST_F(ReadQueueTest, ATurnRunsOneSliceHoweverManyReadsWaitAndTheReadsTakeTurns) {
  constexpr std::size_t kSlice = mvcc::ReadBudget::kSlice;
  constexpr std::size_t kFirstSlice = mvcc::ReadBudget::kFirstSlice;
  std::vector<std::size_t> spent(50);
  std::size_t total = 0;
  for (std::size_t& mine : spent) {
    member_.context.read_queue->Run(budget::kServerFlow, [&mine, &total](mvcc::ReadBudget& budget) {
      mine += budget.left();
      total += budget.left();
      budget.Spend(budget.left());
      return mine > 3 * kSlice;
    });
  }
  EXPECT_EQ(std::exchange(total, 0), 50 * kFirstSlice);
  while (member_.node.RunOne()) {
    ASSERT_LE(std::exchange(total, 0), kSlice);
    ASSERT_LE(std::ranges::max(spent) - std::ranges::min(spent), kSlice);
  }
  EXPECT_EQ(std::ranges::min(spent), kFirstSlice + 3 * kSlice);
}

TEST_F(ReadQueueTest, AFlowWithManyReadsGetsNoMoreOfTheLoopThanAFlowWithOne) {
  std::vector<int> steps(2);
  for (int i = 0; i < 50; ++i) {
    const budget::Flow flow = i == 0 ? 0 : 1;
    member_.context.read_queue->Run(flow, [&steps, flow](mvcc::ReadBudget& budget) {
      budget.Spend(budget.left());
      ++steps[flow];
      return false;
    });
  }
  steps = {0, 0};
  for (int turn = 0; turn < 10; ++turn) member_.node.RunOne();
  EXPECT_EQ(steps, (std::vector{40, 40}));
}

TEST_F(ReadQueueTest, ATurnEndsAfterOneStepThatIsSlow) {
  sim::Clock& clock = member_.node.clock();
  int steps = 0;
  member_.context.read_queue->Run(budget::kServerFlow, [&](mvcc::ReadBudget& budget) {
    clock.Advance(std::chrono::milliseconds(1));
    budget.Spend(budget.left());
    return ++steps == 10;
  });
  for (int turns = 1; member_.node.RunOne(); ++turns) ASSERT_EQ(steps, 1 + turns);
  EXPECT_EQ(steps, 10);
}

// Such a transaction took one turn of seconds, and the leader lost its term.
TEST_F(ReadQueueTest, AReadOnlyTransactionSeesOneRevisionWhileWritesAndACompactionPass) {
  const auto call =
      StartLongTxn("success { request_range { key: 'k' range_end: 'l' revision: 3 } }");
  EXPECT_TRUE(Put("k39", "")->reply) << "would fail the compare";
  etcdserverpb::CompactionRequest compact;
  compact.set_revision(32);
  EXPECT_TRUE(
      CallMethod(member_.router, "/etcdserverpb.KV/Compact", compact.SerializeAsString())->reply);
  int turns = 0;
  while (member_.node.RunOne()) ++turns;
  EXPECT_GE(turns, 5);
  etcdserverpb::TxnResponse response;
  ASSERT_TRUE(response.ParseFromString(call->reply.value()));
  ASSERT_TRUE(response.succeeded());
  EXPECT_EQ(response.header().revision(), 31);
  EXPECT_EQ(response.responses(0).response_range().kvs(29).value().size(), 128U << 10U);
  EXPECT_EQ(response.responses(1).response_range().count(), 2);
}

TEST_F(ReadQueueTest, ACancelledTransactionEndsAndReleasesTheStore) {
  const auto call = StartLongTxn();
  EXPECT_FALSE(member_.context.store->idle());
  call->Cancel();
  member_.node.RunOne();
  EXPECT_FALSE(member_.node.RunOne());
  EXPECT_TRUE(member_.context.store->idle());
}

TEST_F(ReadQueueTest, AMemberThatStopsCompletesAResponseThatHasBegunToLeave) {
  const auto call = StartLargeRange();
  while (call->parts.empty()) ASSERT_TRUE(member_.node.RunOne());
  ASSERT_FALSE(call->reply);
  member_.node.Stop();
  etcdserverpb::RangeResponse response;
  ASSERT_TRUE(response.ParseFromString(call->reply.value()));
  EXPECT_EQ(response.kvs_size(), 6000);
  EXPECT_TRUE(member_.context.store->idle());
}

TEST_F(ReadQueueTest, AMemberThatStopsDropsAResponseThatHasNotBegunToLeave) {
  const auto call = StartLargeRange();
  EXPECT_FALSE(member_.context.store->idle());
  member_.node.Stop();
  EXPECT_TRUE(call->parts.empty());
  EXPECT_TRUE(member_.context.store->idle());
}

TEST_F(ReadQueueTest, ACancelledResponseSendsNoFurtherPart) {
  const auto call = StartLargeRange();
  while (call->parts.empty()) ASSERT_TRUE(member_.node.RunOne());
  const std::size_t sent = call->parts.size();
  call->Cancel();
  member_.node.Run();
  EXPECT_EQ(call->parts.size(), sent);
  EXPECT_TRUE(member_.context.store->idle());
}

TEST_F(ReadQueueTest, TheSizeOfAWriteIsEstimatedInSlicesToo) {
  const auto call = StartLongTxn("success { request_put { key: 'x' } }");
  EXPECT_EQ(member_.node.log.size(), 30U);
  member_.node.Run();
  EXPECT_EQ(member_.node.log.size(), 31U);
  EXPECT_TRUE(call->reply);
}

}  // namespace
}  // namespace quorate::server::api
