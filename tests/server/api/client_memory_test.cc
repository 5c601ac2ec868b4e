// Writes, reads and watches of a member with a memory limit of 64 MiB.
#include "server/budget/client_memory.h"

#include <algorithm>
#include <vector>

#include "tests/server/api/whole_member.h"

namespace quorate::server::api {
namespace {

// A watcher that reads only when the test says so.
class SlowWatcher final : public ClientStream {
 public:
  SlowWatcher() : ClientStream("/etcdserverpb.Watch/Watch") {}
  void OnDrained(std::function<void()> drained) override { on_drained = std::move(drained); }
  void Hold(const budget::ReservationPtr& memory) override { held_.push_back(memory); }
  void SendFrom(const std::shared_ptr<ByteSource>& message) override {
    held_.push_back(message);
    Send(message->ReadAll());
  }
  std::size_t buffered_bytes() const override {
    std::size_t bytes = 0;
    for (const std::string& message : sent) bytes += message.size();
    return bytes;
  }
  void ReadAll() {
    for (const std::string& message : std::exchange(sent, {})) {
      etcdserverpb::WatchResponse response;
      ASSERT_TRUE(response.ParseFromString(message));
      for (const auto& event : response.events()) ASSERT_EQ(event.kv().version(), ++events);
    }
    held_.clear();
    on_drained();
  }

  std::function<void()> on_drained;
  int events = 0;

 private:
  std::vector<std::shared_ptr<const void>> held_;
};

class ClientMemoryTest : public testing::Test {
 protected:
  ClientMemoryTest() { member_.context.memory = memory_; }
  void TearDown() override {
    for (const auto& watcher : watchers_) watcher->on_cancel();
    member_.node.Run();
    member_.context.blocked_reads.Clear();
  }

  std::shared_ptr<TestCall> Put(const std::string& key, std::size_t bytes) const {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    put.set_value(std::string(bytes, 'v'));
    return CallMethod(member_.router, "/etcdserverpb.KV/Put", put.SerializeAsString());
  }
  void Fill(int megabytes) const {
    for (int i = 0; i < 2 * megabytes; ++i) Put("k" + std::to_string(i), 500'000);
  }
  std::shared_ptr<TestCall> Range(const std::string& key, const std::string& end,
                                  bool in_parts = true) {
    etcdserverpb::RangeRequest request;
    request.set_key(key);
    request.set_range_end(end);
    auto call = CallMethod(member_.router, "/etcdserverpb.KV/Range", request.SerializeAsString());
    if (in_parts) call->parts.emplace();
    call->stalled = true;
    member_.node.Run();
    return call;
  }
  void ReadToEnd(TestCall& call) {
    while (!call.unread.empty()) {
      call.unread.clear();
      member_.node.Run();
    }
    call.held.reset();
    member_.node.Run();
  }
  SlowWatcher& Watch(const std::string& key) {
    const auto& watcher = watchers_.emplace_back(std::make_shared<SlowWatcher>());
    member_.router.FindMethod(watcher->path())->second.streaming(watcher);
    etcdserverpb::WatchRequest request;
    request.mutable_create_request()->set_key(key);
    watcher->on_message(request.SerializeAsString());
    member_.node.Run();
    return *watcher;
  }
  int ReadToEnd(SlowWatcher& watcher) {
    while (!watcher.sent.empty()) {
      watcher.ReadAll();
      member_.node.Run();
    }
    return watcher.events;
  }

  const budget::ClientMemory memory_{64U << 20U};
  WholeMember member_;
  std::vector<std::shared_ptr<SlowWatcher>> watchers_;
};

TEST_F(ClientMemoryTest, LargeWritesWaitWhileSmallOnesPassAndCancelledOnesAreNotProposed) {
  auto in_flight = memory_.large_writes->TryReserve(0, SIZE_MAX);
  const auto cancelled = Put("a", 100'000);
  const auto large = Put("b", 100'000);
  EXPECT_TRUE(Put("c", 100)->reply);
  EXPECT_FALSE(large->reply || large->refusal);
  cancelled->Cancel();
  in_flight.reset();
  EXPECT_TRUE(large->reply);
  EXPECT_EQ(member_.node.log.size(), 2U);
}

TEST_F(ClientMemoryTest, WritesAreRefusedOnlyWhenTheWaitingOnesFillAnEighthOfTheMemory) {
  const auto in_flight = memory_.small_writes->TryReserve(0, SIZE_MAX);
  int waiting = 0;
  while (waiting < 1000 && !Put("a", 60'000)->refusal) ++waiting;
  EXPECT_NEAR(waiting, 136, 2);
}

TEST_F(ClientMemoryTest, FourListsRunAtThePaceOfTheirClientsAndAGetPassesTheOthers) {
  Fill(6);
  std::vector<std::shared_ptr<TestCall>> lists(6);
  for (auto& list : lists) list = Range("k", "l");
  EXPECT_EQ(std::ranges::count_if(lists, [](const auto& list) { return !list->unread.empty(); }),
            4);
  EXPECT_LT(lists[0]->parts->size(), 2'000'000U);
  EXPECT_TRUE(Range("k1", "")->reply);
  Put("k1", 0);
  for (const auto& list : lists) {
    ReadToEnd(*list);
    EXPECT_GT(list->reply.value_or("").size(), 6'000'000U);
  }
  EXPECT_EQ(memory_.large_reads->usage().reserved_bytes, 0U);
  EXPECT_TRUE(member_.context.store->idle());
}

TEST_F(ClientMemoryTest, ARangeThatIsSortedByValueWaitsForTheMemoryOfItsValues) {
  Fill(1);
  auto other_sort = memory_.sorts->TryReserve(0, SIZE_MAX);
  etcdserverpb::RangeRequest request;
  request.set_key("k");
  request.set_range_end("l");
  request.set_keys_only(true);
  request.set_sort_target(etcdserverpb::RangeRequest::VALUE);
  const auto call =
      CallMethod(member_.router, "/etcdserverpb.KV/Range", request.SerializeAsString());
  member_.node.Run();
  EXPECT_FALSE(call->reply || call->refusal);
  other_sort.reset();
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

TEST_F(ClientMemoryTest, OnlyAResponseThatCanNeverFitIsRefused) {
  Fill(34);
  EXPECT_EQ(Range("k", "l", /*in_parts=*/false)->refusal.value().code, Code::kResourceExhausted);
  const auto in_parts = Range("k", "l");
  ReadToEnd(*in_parts);
  EXPECT_TRUE(in_parts->reply);
}

// Each stream queued 4 MiB of copies, so 200 of them got a member with 512 MiB killed.
TEST_F(ClientMemoryTest, WatchersThatDoNotReadQueueLittleAndMissNothing) {
  for (int i = 0; i < 50; ++i) Watch("a");
  SlowWatcher& healthy = Watch("a");
  for (int i = 1; i <= 100; ++i) {
    Put("a", 10'000);
    ASSERT_EQ(ReadToEnd(healthy), i);
  }
  std::size_t queued = 0;
  for (const auto& watcher : watchers_) queued += watcher->buffered_bytes();
  EXPECT_LT(queued, 2U << 20U);
  for (const auto& watcher : watchers_) EXPECT_EQ(ReadToEnd(*watcher), 100);
}

TEST_F(ClientMemoryTest, ALargeEventIsReservedOnceForAllStreams) {
  for (int i = 0; i < 20; ++i) Watch("a");
  Put("a", 500'000);
  for (const auto& watcher : watchers_) EXPECT_GT(watcher->buffered_bytes(), 500'000U);
  EXPECT_LT(memory_.watch_events->usage().reserved_bytes, 600'000U);
}

TEST_F(ClientMemoryTest, ALargeEventWaitsForMemory) {
  auto others = memory_.watch_events->TryReserve(0, SIZE_MAX);
  SlowWatcher& watcher = Watch("a");
  for (const std::size_t bytes : {10U, 500'000U, 10U}) Put("a", bytes);
  EXPECT_EQ(ReadToEnd(watcher), 1);
  others.reset();
  member_.node.Run();
  EXPECT_EQ(ReadToEnd(watcher), 3);
  EXPECT_EQ(memory_.watch_events->usage().reserved_bytes, 0U);
}

}  // namespace
}  // namespace quorate::server::api
