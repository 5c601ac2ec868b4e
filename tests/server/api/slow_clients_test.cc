// Clients that read slowly hold little memory, and delay neither other clients nor a compaction.
#include <algorithm>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "tests/server/api/client_memory_fixture.h"
#include "tests/support/seed.h"

namespace quorate::server::api {
namespace {

class SlowClientsTest : public ClientMemoryTest {
 protected:
  static std::string Address(std::size_t host, std::size_t port) {
    return "10.0.1." + std::to_string(host) + ":" + std::to_string(port);
  }
  static int CountRows(const TestCall& call) {
    etcdserverpb::RangeResponse response;
    return call.reply && response.ParseFromString(*call.reply) ? response.kvs_size() : -1;
  }
  void PauseWatchersUntilThePoolsAreFull() {
    for (std::size_t host = 1; host <= 10; ++host) {
      const std::string key = "a" + std::to_string(host);
      Watch(key, Address(host, 1));
      for (int i = 0; i < 30; ++i) Put(key, 100'000);
    }
  }
  void PassSecond() {
    member_.environment.RunLater();
    member_.node.Post([] {});
    member_.node.Run();
  }
  void FillSmall(int keys) const {
    for (int i = 0; i < keys; ++i) Put("k" + std::to_string(i), 200);
  }
};

// Each list reserved three times its largest row until its last byte, so a few blocked all others.
TEST_F(SlowClientsTest, ListsWithOneLargeValueDoNotBlockAnotherListOfTheirUser) {
  Fill(2, 5000);
  Put("kz", 1'000'000);
  std::vector<std::shared_ptr<TestCall>> slow;
  for (std::size_t port = 1; port <= 8; ++port) slow.push_back(Range("k", "l", Address(1, port)));
  const auto fast = Range("k", "l", Address(1, 9));
  ReadToEnd(*fast);
  EXPECT_EQ(CountRows(*fast), 401);
  ReadAllToEnd(slow);
  for (const auto& list : slow) EXPECT_TRUE(list->reply == fast->reply);
  EXPECT_EQ(memory_.large_reads->usage().reserved_bytes, 0U);
}

// To give up its revision, a list waited for the pool that the other lists had filled.
TEST_F(SlowClientsTest, ListsThatFillTheirPoolDoNotHoldUpACompaction) {
  FillSmall(10'000);
  std::vector<std::shared_ptr<TestCall>> slow;
  for (std::size_t host = 1; host <= 16; ++host) slow.push_back(Range("k", "l", Address(host, 1)));
  auto others = Exhaust(*memory_.large_reads);
  DeleteAndCompact("k", "l");
  EXPECT_LT(member_.context.store->history_bytes(), 1'000'000U);
  others.clear();
  ReadAllToEnd(slow);
  for (const auto& list : slow) EXPECT_EQ(CountRows(*list), 10'000);
  EXPECT_TRUE(member_.context.store->idle());
}

TEST_F(SlowClientsTest, WithoutMemoryForItsRowsAListIsRetriedAndTheCompactionRuns) {
  FillSmall(10'000);
  const auto greedy = Range("k", "l", Address(1, 1));
  const auto bystander = Range("k", "l", Address(2, 1));
  const auto unread_results = [&] {
    return memory_.write_responses->Charge(budget::MakeClient("", Address(1, 1)),
                                           memory_.write_responses->capacity() / 2);
  };
  const std::vector<budget::ReservationPtr> full = {unread_results(), unread_results()};
  DeleteAndCompact("k", "l");
  EXPECT_LT(member_.context.store->history_bytes(), 1'000'000U);
  EXPECT_EQ(greedy->refusal.value().code, Code::kUnavailable);
  ReadToEnd(*bystander);
  EXPECT_EQ(CountRows(*bystander), 10'000);
}

// A list kept the memory of its sort while it waited for that of its response.
TEST_F(SlowClientsTest, APausedClientDoesNotBlockTheSortsOfOthers) {
  Fill(3, 50'000);
  std::vector<std::shared_ptr<TestCall>> paused(20);
  for (auto& list : paused) list = Range("k", "l", Address(1, 1), /*by_value=*/true);
  EXPECT_EQ(memory_.sorts->usage().reserved_bytes, 0U);
  const auto fast = Range("k", "l", Address(2, 1), /*by_value=*/true);
  ReadToEnd(*fast);
  EXPECT_EQ(CountRows(*fast), 60);
  ReadAllToEnd(paused);
  for (const auto& list : paused) EXPECT_TRUE(list->reply == fast->reply);
}

// Beyond a few unread megabytes, a watcher held only its position, which the compaction removed.
TEST_F(SlowClientsTest, AWatcherWithUnreadEventsSurvivesACompaction) {
  SlowWatcher& watcher = Watch("a");
  for (int i = 0; i < 25; ++i) Put("a", 100'000);
  for (int i = 0; i < 25; ++i) Put("a", 1000);
  Compact();
  EXPECT_EQ(ReadToEnd(watcher), 50);
  EXPECT_EQ(watcher.canceled, 0);
  for (const auto& [name, pool] : memory_.pools())
    EXPECT_EQ(pool->usage().reserved_bytes, 0U) << name;
}

// The same bytes counted once for each watcher of a stream.
TEST_F(SlowClientsTest, ManyWatchersOfOneStreamSurviveACompaction) {
  SlowWatcher& stream = Watch("a");
  for (int i = 1; i < 500; ++i) AddWatcher(stream, "a");
  for (const std::size_t bytes : {100'000U, 10'000U, 10U}) Put("a", bytes);
  Compact();
  EXPECT_EQ(ReadToEnd(stream), 1500);
  EXPECT_EQ(stream.canceled, 0);
}

TEST_F(SlowClientsTest, AWatcherThatNeverReadsQueuesNoMoreRevisionsThanOnEtcd) {
  SlowWatcher& stuck = Watch("a");
  for (int i = 0; i < 1000; ++i) Put("a", 2000);
  EXPECT_NEAR(static_cast<double>(stuck.sent.size()), 140, 15);
  Compact();
  ReadToEnd(stuck);
  EXPECT_EQ(stuck.canceled, 1);
}

TEST_F(SlowClientsTest, PausedWatchersLeaveMemoryForTheResultsOfWrites) {
  PauseWatchersUntilThePoolsAreFull();
  const budget::Pool& pool = *memory_.write_responses;
  EXPECT_GT(pool.usage().reserved_bytes, pool.capacity() / 2);
  EXPECT_LE(pool.usage().reserved_bytes, pool.capacity() / 4 * 3);
}

TEST_F(SlowClientsTest, PausedWatchersDoNotMakeAReadingOneMissEvents) {
  PauseWatchersUntilThePoolsAreFull();
  const auto paused = watchers_;
  SlowWatcher& reader = Watch("b", Address(20, 1));
  for (int i = 0; i < 20; ++i) Put("b", 100'000);
  Compact();
  reader.ReadAll();
  member_.node.Run();
  PassSecond();
  for (const auto& watcher : paused) {
    if (watcher->IsInTheWay()) watcher->Reset();
  }
  for (int second = 0; second < 15; ++second) PassSecond();
  EXPECT_TRUE(member_.context.store->idle()) << "a compaction does not wait for the reader";
  Put("x", 0);
  EXPECT_EQ(ReadToEnd(reader), 20);
  EXPECT_EQ(reader.canceled, 0);
}

TEST_F(SlowClientsTest, PausedWatchersDelayACompactionBrieflyAndDoNotResetEachOther) {
  PauseWatchersUntilThePoolsAreFull();
  for (int second = 0; second < 4; ++second) {
    PassSecond();
    for (const auto& watcher : watchers_) EXPECT_FALSE(watcher->IsInTheWay());
  }
  EXPECT_TRUE(member_.context.store->idle());
}

// A shared response stayed charged to the first stream's client until the last one had read it.
TEST_F(SlowClientsTest, AFastWatcherDoesNotWaitForASlowOneThatSharedItsEvent) {
  Fill(2, 100'000);
  SlowWatcher& fast = Watch("k", Address(1, 1), "l");
  SlowWatcher& other_stream = Watch("b", Address(1, 1));
  SlowWatcher& slow = Watch("k", Address(2, 1), "l");
  Delete("k", "l");
  EXPECT_EQ(ReadToEnd(fast), 20);
  Put("b", 20'000);
  EXPECT_EQ(ReadToEnd(other_stream), 1);
  EXPECT_EQ(ReadToEnd(slow), 20);
}

// In each tick, every slow client reads one part, so its list takes over a dozen ticks. A fast
// client may have to wait for some of these parts, but never for a list to end.
class CrowdTest : public SlowClientsTest, public testing::WithParamInterface<std::uint64_t> {
 protected:
  static constexpr int kRows = 600;

  std::size_t Draw(std::size_t count) { return random_() % count; }
  std::shared_ptr<TestCall> StartList(std::size_t port) {
    return Range("k", "l", Address(Draw(hosts_), port), /*by_value=*/Draw(5) == 0);
  }
  void Tick() {
    for (auto& list : crowd_) {
      ReadOnePart(*list);
      ASSERT_FALSE(list->refusal) << list->refusal->message;
      if (!list->reply || !list->unread.empty()) continue;
      EXPECT_EQ(CountRows(*list), kRows);
      list = StartList(Draw(crowd_.size()));
    }
    if (Draw(3) == 0) ReadToEnd(*watchers_[Draw(watchers_.size())]);
  }
  void ExpectAFastListToAdvance() {
    const auto fast = StartList(1000);
    std::size_t received = 0;
    for (int idle_ticks = 0; !fast->reply; Tick()) {
      ReadToEnd(*fast);
      idle_ticks = fast->parts.size() > received ? 0 : idle_ticks + 1;
      received = fast->parts.size();
      ASSERT_LE(idle_ticks, 4);
    }
    ReadToEnd(*fast);
    EXPECT_EQ(CountRows(*fast), kRows);
  }

  std::mt19937_64 random_{test::FirstSeed() + GetParam()};
  const std::size_t hosts_ = std::size_t{1} << Draw(5);
  std::vector<std::shared_ptr<TestCall>> crowd_;
};

TEST_P(CrowdTest, AFastClientAlwaysAdvances) {
  SCOPED_TRACE("replay with QUORATE_SEED=" + std::to_string(test::FirstSeed()));
  for (int i = 0; i < kRows; ++i)
    Put("k" + std::to_string(i), Draw(200) == 0 ? Draw(300'000) : Draw(8000));
  SlowWatcher& fast_watcher = Watch("a", Address(0, 1001));
  for (std::size_t port = 0; port < 10; ++port) Watch("a", Address(Draw(hosts_), port));
  crowd_.resize(5 + Draw(30));
  for (auto& list : crowd_) list = StartList(Draw(crowd_.size()));
  for (int round = 1; round <= 6 && !HasFailure(); ++round) {
    Put("a", Draw(100'000));
    ReadToEnd(fast_watcher);
    EXPECT_EQ(fast_watcher.events, round);
    Compact();
    EXPECT_EQ(member_.context.store->finished_compact_revision(),
              member_.context.store->compact_revision());
    ExpectAFastListToAdvance();
    EXPECT_LE(memory_.large_reads->usage().reserved_bytes, memory_.large_reads->capacity());
    for (std::size_t ticks = Draw(8); ticks > 0; --ticks) Tick();
  }
  ReadAllToEnd(crowd_);
  for (const auto& watcher : watchers_) EXPECT_EQ(ReadToEnd(*watcher), 6);
  for (const auto& [name, pool] : memory_.pools())
    EXPECT_EQ(pool->usage().reserved_bytes, 0U) << name;
  EXPECT_TRUE(member_.context.store->idle());
}

INSTANTIATE_TEST_SUITE_P(Seeds, CrowdTest, testing::Range<std::uint64_t>(0, 12));

}  // namespace
}  // namespace quorate::server::api
