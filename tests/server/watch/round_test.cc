// Rounds run on the reader pool, while the hub and the store change.
#include <gmock/gmock.h>

#include "server/mvcc/write_txn.h"
#include "tests/server/mvcc/manual_pool.h"
#include "tests/server/watch/fixture.h"

namespace quorate::server::watch {
namespace {

class RoundTest : public HubTest {
 protected:
  // Returns whether the round waits for the pool.
  bool Step() {
    mvcc::ReadBudget budget(mvcc::ReadBudget::kSlice, pool_.readers);
    EXPECT_TRUE(hub_->CatchUp(1000, budget).ok());
    return budget.waits();
  }
  void BeginRound() {
    Put("a", "2");
    hub_->Create(stream_, {.key = "a", .start_revision = 2});
    ASSERT_TRUE(Step());
    Heard();
  }
  void DeleteAllAsLarge() {
    mvcc::WriteTxn txn(*store_, mvcc::WriteTxn::Size::kLarge);
    txn.DeleteRange("a", "z");
    txn.End();
    Commit();
  }

  mvcc::ManualPool pool_;
};

TEST_F(RoundTest, AWatcherIsSyncedAlthoughWritesArriveDuringItsRound) {
  BeginRound();
  Put("a", "3");
  EXPECT_TRUE(Heard().empty());
  pool_.RunAll();
  Put("a", "4");
  EXPECT_FALSE(Step());
  EXPECT_THAT(Heard(), testing::ElementsAre("w0 @4 put a=2:2 | put a=3:3 | put a=4:4"));
  EXPECT_EQ(hub_->slow_watcher_count(), 0U);
}

TEST_F(RoundTest, NewEventsDoNotPileUpWhileARoundHangs) {
  Limit({.read_bytes = 1000});
  BeginRound();
  for (int i = 0; i < 20; ++i) Put("a", std::string(100, 'v'));
  pool_.RunAll();
  Step();
  EXPECT_EQ(sink_.events.size(), 1U);
  CatchUp();
  EXPECT_EQ(sink_.events.size(), 21U);
}

TEST_F(RoundTest, AStreamMayCloseDuringARound) {
  BeginRound();
  hub_->Close(stream_);
  Put("a", "3");
  pool_.RunAll();
  Step();
  EXPECT_TRUE(Heard().empty());
  EXPECT_TRUE(store_->idle());
}

TEST_F(RoundTest, AnAbandonedRoundReleasesTheStoreAndIsRepeated) {
  BeginRound();
  Put("a", "3");
  hub_->AbandonReads();
  EXPECT_TRUE(store_->idle());
  CatchUp();
  EXPECT_THAT(Heard(), testing::ElementsAre("w0 @3 put a=2:2 | put a=3:3"));
}

TEST_F(RoundTest, PreviousValuesCountTowardsTheSizeOfARound) {
  Limit({.read_bytes = 10'000});
  for (int i = 0; i < 20; ++i) Put("a" + std::to_string(i), std::string(2000, 'v'));
  for (int i = 0; i < 20; ++i) Delete("a" + std::to_string(i));
  hub_->Create(stream_, {.key = "a", .range_end = "b", .start_revision = 22, .prev_kv = true});
  while (Step()) pool_.RunAll();
  EXPECT_EQ(sink_.events.size(), 3U);
  CatchUp();
  ASSERT_EQ(sink_.events.size(), 20U);
  EXPECT_EQ(sink_.events.back().prev_kv().key(), "a19");
}

TEST_F(RoundTest, ACompactionDoesNotCancelTheWatchersOfALargeDeletion) {
  Put("a", "2");
  Put("b", "3");
  hub_->Create(stream_, {.key = "a", .range_end = "z", .prev_kv = true});
  hub_->Create(stream_, {.key = "other"});
  Heard();
  DeleteAllAsLarge();
  EXPECT_EQ(hub_->slow_watcher_count(), 1U);
  Put("a", "5");
  Compact(5);
  while (Step()) pool_.RunAll();
  EXPECT_THAT(Heard(),
              testing::ElementsAre("w0 @5 delete a:4 was 2 | delete b:4 was 3 | put a=5:5"));
  EXPECT_TRUE(store_->idle());
}

TEST_F(RoundTest, AWatcherThatDoesNotReadDelaysNoCompaction) {
  Put("a", "2");
  hub_->Create(stream_, {.key = "a"});
  sink_.room = 0;
  DeleteAllAsLarge();
  CatchUp();
  EXPECT_TRUE(store_->idle());
}

TEST_F(RoundTest, OnlyTheWatcherThatWantsTooManyPreviousValuesIsCanceled) {
  Limit({.previous_bytes_max = 500'000});
  for (const char* key : {"a", "b", "c", "d"}) Put(key, std::string(200'000, 'v'));
  hub_->Create(stream_, {.key = "a", .range_end = "z", .prev_kv = true});
  hub_->Create(stream_, {.key = "a", .range_end = "z"});
  hub_->Create(stream_, {.key = "c", .prev_kv = true});
  Heard();
  DeleteAllAsLarge();
  int jobs = 0;
  while (Step()) {
    while (pool_.RunOne()) ++jobs;
  }
  EXPECT_EQ(jobs, 2) << "only the scan and the encoding";
  CatchUp();
  EXPECT_THAT(Heard().at(0), testing::StartsWith("w0 canceled @0 compacted 7"));
  ASSERT_EQ(sink_.events.size(), 5U);
  EXPECT_EQ(sink_.events.back().prev_kv().value().size(), 200'000U);
  EXPECT_EQ(hub_->watcher_count(), 2U);
}

TEST_F(RoundTest, TheWatchersOfALargeDeletionShareOneRound) {
  Limit({.sent_bytes_max = 1000});
  Put("a", std::string(2000, 'v'));
  for (int i = 0; i < 6; ++i) hub_->Create(stream_, {.key = "a", .prev_kv = true});
  DeleteAllAsLarge();
  ASSERT_TRUE(hub_->CatchUp(1000).ok());
  EXPECT_EQ(sink_.events.size(), 6U);
}

}  // namespace
}  // namespace quorate::server::watch
