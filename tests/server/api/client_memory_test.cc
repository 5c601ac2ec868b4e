// Writes, reads and watches of a member with a memory limit of 64 MiB.
#include <vector>

#include "tests/server/api/client_memory_fixture.h"

namespace quorate::server::api {
namespace {

TEST_F(ClientMemoryTest, LargeWritesWaitWhileSmallOnesPassAndCancelledOnesAreNotProposed) {
  auto in_flight = Exhaust(*memory_.large_writes);
  const auto cancelled = Put("a", 100'000);
  const auto large = Put("b", 100'000);
  EXPECT_TRUE(Put("c", 100)->reply);
  EXPECT_FALSE(large->reply || large->refusal);
  cancelled->Cancel();
  in_flight.clear();
  EXPECT_TRUE(large->reply);
  EXPECT_EQ(member_.node.log.size(), 2U);
}

TEST_F(ClientMemoryTest, ListsRunAtThePaceOfTheirClientAndItsOtherConnectionsPassThem) {
  Fill(6, 50'000);
  std::vector<std::shared_ptr<TestCall>> lists(20);
  for (auto& list : lists) list = Range("k", "l");
  std::size_t written = 0;
  for (const auto& list : lists) written += list->parts.size();
  EXPECT_GT(written, 0U);
  EXPECT_LT(written, memory_.large_reads->usage().reserved_bytes);
  EXPECT_TRUE(Range("k1", "")->reply);
  const auto bystander = Range("k", "l", "10.0.0.7:2");
  ReadToEnd(*bystander);
  EXPECT_TRUE(bystander->reply);
  Put("k1", 0);
  ReadAllToEnd(lists);
  for (const auto& list : lists) EXPECT_GT(list->reply.value_or("").size(), 6'000'000U);
  EXPECT_EQ(memory_.large_reads->usage().reserved_bytes, 0U);
  EXPECT_TRUE(member_.context.store->idle());
}

TEST_F(ClientMemoryTest, ARangeThatIsSortedByValueWaitsForTheMemoryOfItsValues) {
  Fill(1);
  auto other_sort = Exhaust(*memory_.sorts);
  etcdserverpb::RangeRequest request;
  request.set_key("k");
  request.set_range_end("l");
  request.set_keys_only(true);
  request.set_sort_target(etcdserverpb::RangeRequest::VALUE);
  const auto call =
      CallMethod(member_.router, "/etcdserverpb.KV/Range", request.SerializeAsString());
  member_.node.Run();
  EXPECT_FALSE(call->reply || call->refusal);
  other_sort.clear();
  member_.node.Run();
  EXPECT_TRUE(call->reply);
  EXPECT_EQ(memory_.sorts->usage().reserved_bytes, 0U);
}

TEST_F(ClientMemoryTest, AGetWaitsUntilEarlierResponsesHaveBeenRead) {
  Fill(1);
  const auto first = Range("k0", "");
  const auto second = Range("k1", "");
  EXPECT_FALSE(second->reply || second->refusal);
  ReadToEnd(*first);
  EXPECT_GT(second->reply.value_or("").size(), 500'000U);
}

TEST_F(ClientMemoryTest, AWaitingListReleasesTheStoreWhenItIsCancelledOrASnapshotArrives) {
  Fill(6);
  Range("k", "l")->Cancel();
  member_.environment.RunLater();
  EXPECT_TRUE(member_.context.store->idle());
  const auto list = Range("k", "l");
  member_.node.installing = true;
  member_.environment.RunLater();
  EXPECT_EQ(list->refusal.value().code, Code::kUnavailable);
  EXPECT_TRUE(member_.context.store->idle());
}

TEST_F(ClientMemoryTest, OnlyASortThatCanNeverFitIsRefused) {
  Fill(34);
  EXPECT_EQ(Range("k", "l", "10.0.0.7:1", /*by_value=*/true)->refusal.value().code,
            Code::kResourceExhausted);
  const auto list = Range("k", "l");
  ReadToEnd(*list);
  EXPECT_TRUE(list->reply);
}

TEST_F(ClientMemoryTest, ASlowListDoesNotHoldUpACompaction) {
  Fill(6, 50'000);
  const auto fast = Range("k", "l");
  ReadToEnd(*fast);
  const auto slow = Range("k", "l");
  DeleteAndCompact("k", "l");
  EXPECT_LT(member_.context.store->history_bytes(), 50'000U);
  ReadToEnd(*slow);
  EXPECT_TRUE(slow->reply.value() == fast->reply.value());
  EXPECT_TRUE(member_.context.store->idle());
}

TEST_F(ClientMemoryTest, AListThatWaitsForMemoryStartsAgainAfterACompaction) {
  Fill(2);
  auto others = Exhaust(*memory_.large_reads);
  const auto list = Range("k", "l");
  DeleteAndCompact("k0", "");
  EXPECT_LT(member_.context.store->history_bytes(), 1'600'000U);
  others.clear();
  member_.node.Run();
  ReadToEnd(*list);
  etcdserverpb::RangeResponse response;
  ASSERT_TRUE(response.ParseFromString(list->reply.value()));
  EXPECT_EQ(response.kvs_size(), 3);
  EXPECT_EQ(response.header().revision(), member_.context.store->revision().value);
}

TEST_F(ClientMemoryTest, ASlowReaderOfASortedListDoesNotHoldUpOtherSorts) {
  Fill(6, 50'000);
  const auto slow = Range("k", "l", "10.0.0.7:1", /*by_value=*/true);
  const auto fast = Range("k", "l", "10.0.0.8:1", /*by_value=*/true);
  member_.environment.RunLater();
  member_.node.Run();
  ReadToEnd(*fast);
  ASSERT_TRUE(fast->reply);
  ReadToEnd(*slow);
  EXPECT_TRUE(slow->reply == fast->reply);
}

// Each stream queued 4 MiB of copies, so 200 of them got a member with 512 MiB killed.
TEST_F(ClientMemoryTest, WatchersThatDoNotReadQueueLittleAndMissNothing) {
  for (int i = 0; i < 50; ++i) Watch("a");
  SlowWatcher& healthy = Watch("a", "10.0.0.7:2");
  for (int i = 1; i <= 100; ++i) {
    Put("a", 10'000);
    ASSERT_EQ(ReadToEnd(healthy), i);
  }
  // All but the first 16 streams share their events.
  std::size_t copied = 0;
  for (std::size_t i = 0; i < 16; ++i) copied += watchers_[i]->buffered_bytes();
  EXPECT_LT(copied, 2U << 20U);
  EXPECT_LT(memory_.write_responses->usage().reserved_bytes, 3U << 20U);
  for (const auto& watcher : watchers_) EXPECT_EQ(ReadToEnd(*watcher), 100);
}

TEST_F(ClientMemoryTest, ALargeEventIsReservedOnceForAllStreams) {
  for (int i = 0; i < 20; ++i) Watch("a");
  Put("a", 500'000);
  for (const auto& watcher : watchers_) EXPECT_GT(watcher->buffered_bytes(), 500'000U);
  EXPECT_LT(memory_.watch_events->usage().reserved_bytes, 600'000U);
}

TEST_F(ClientMemoryTest, ALargeEventWaitsForMemory) {
  auto others = Exhaust(*memory_.watch_events);
  SlowWatcher& watcher = Watch("a");
  for (const std::size_t bytes : {10U, 500'000U, 10U}) Put("a", bytes);
  EXPECT_EQ(ReadToEnd(watcher), 1);
  others.clear();
  member_.node.Run();
  EXPECT_EQ(ReadToEnd(watcher), 3);
  EXPECT_EQ(memory_.watch_events->usage().reserved_bytes, 0U);
}

}  // namespace
}  // namespace quorate::server::api
