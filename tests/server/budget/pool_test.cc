#include "server/budget/pool.h"

#include <gtest/gtest.h>

#include <atomic>
#include <deque>
#include <future>
#include <map>
#include <thread>
#include <vector>

namespace quorate::server::budget {
namespace {

class PoolTest : public testing::Test {
 protected:
  // Each request comes from another connection, unless one is named.
  void Ask(Flow flow, std::size_t bytes, int times = 1, std::uint64_t connection = 0) {
    const auto take = [this, flow, bytes](ReservationPtr memory) {
      granted_[flow] += bytes;
      running_.push_back(std::move(memory));
    };
    for (int i = 0; i < times; ++i) {
      const Client client{flow, connection != 0 ? connection : ++connections_};
      if (ReservationPtr memory = pool_->TryReserve(client, bytes)) {
        take(std::move(memory));
      } else {
        pool_->Reserve(client, bytes, take);
      }
    }
  }
  void FinishOldest() {
    const ReservationPtr oldest = std::move(running_.at(0));
    running_.pop_front();
  }
  void TearDown() override { pool_->DropWaiters(); }

  const std::shared_ptr<Pool> pool_ = std::make_shared<Pool>(1000);
  std::uint64_t connections_ = 100;
  std::map<Flow, std::size_t> granted_;
  std::deque<ReservationPtr> running_;
};

TEST_F(PoolTest, AGreedyFlowLeavesHalfAndANewcomerDoesNotWait) {
  Ask(1, 10, 500);
  EXPECT_EQ(granted_[1], 500U);
  EXPECT_EQ(pool_->usage().waiting, 450U);
  Ask(2, 400);
  EXPECT_EQ(granted_[2], 400U);
}

TEST_F(PoolTest, WaitingFlowsGetEqualBytesWhateverTheirRequests) {
  Ask(1, 5, 20'000);
  Ask(2, 40, 2500);
  while (granted_[1] < 50'000) FinishOldest();
  EXPECT_NEAR(static_cast<double>(granted_[2]), 50'000, 10'000);
}

TEST_F(PoolTest, AConnectionLeavesRoomForTheOthersOfItsFlow) {
  Ask(1, 10, 500, /*connection=*/1);
  EXPECT_EQ(granted_[1], 340U);
  Ask(1, 300, 1, /*connection=*/2);
  EXPECT_EQ(granted_[1], 640U);
}

TEST_F(PoolTest, OversizedRequestsRunOneAtATimeAndLetOthersPass) {
  Ask(1, 5000);
  Ask(2, 5000);
  Ask(1, 100);
  Ask(3, 100);
  EXPECT_EQ(granted_, (std::map<Flow, std::size_t>{{1, 5100}, {3, 100}}));
  EXPECT_EQ(pool_->usage().reserved_bytes, 5200U);
  FinishOldest();
  EXPECT_EQ(granted_[2], 5000U);
}

TEST_F(PoolTest, AnOversizedRequestIsNotStarved) {
  Ask(1, 10, 1000);
  Ask(3, 10, 1000);
  Ask(2, 5000);
  while (granted_[2] == 0) FinishOldest();
  EXPECT_LE(granted_[1], 1500U);
}

TEST_F(PoolTest, MemoryIsWantedByItsOwnFlowOrWhenThePoolIsExhausted) {
  Ask(1, 150);
  Ask(2, 400, 2, /*connection=*/1);
  EXPECT_TRUE(running_.at(1)->IsWanted(7)) << "another connection may share the reservation";
  EXPECT_FALSE(running_.at(1)->IsWanted(1));
  Ask(2, 400);
  EXPECT_TRUE(running_.at(1)->IsWanted(1));
  EXPECT_FALSE(running_.at(0)->IsWanted({}));
  Ask(3, 500);
  EXPECT_TRUE(running_.at(0)->IsWanted({}));
}

TEST_F(PoolTest, CancelledRequestsBlockNobodyAndDoNotPileUp) {
  Ask(1, 400);
  Ask(2, 400);
  bool cancelled = false;
  const auto unexpected = [](const ReservationPtr&) { ADD_FAILURE(); };
  pool_->Reserve({3}, 300, unexpected, [&] { return cancelled; });
  for (int i = 0; i < 1000; ++i) pool_->Reserve({3}, 300, unexpected, [] { return true; });
  EXPECT_LT(pool_->usage().waiting, 100U);
  cancelled = true;
  Ask(4, 100);
  EXPECT_EQ(granted_[4], 100U);
  EXPECT_EQ(pool_->usage().waiting, 0U);
}

TEST_F(PoolTest, OnlyThoseWhoHoldMostCrowdIt) {
  for (const Client bystander : {Client{1, 2}, Client{2, 3}})
    running_.push_back(pool_->Charge(bystander, 50));
  running_.push_back(pool_->Charge({1, 1}, 500));
  EXPECT_FALSE(pool_->IsCrowdedByConnection({1, 1}));
  running_.push_back(pool_->Charge({1, 1}, 500));
  EXPECT_TRUE(pool_->IsCrowdedByConnection({1, 1}));
  EXPECT_FALSE(pool_->IsCrowdedByConnection({1, 2}));
  EXPECT_FALSE(pool_->IsCrowdedByFlow(2));
}

TEST_F(PoolTest, SharedBytesCountOnceAndOnlyForThoseWhoStillHoldThem) {
  ReservationPtr fast = pool_->TryReserve({1, 1}, 400, SharedId{7});
  ReservationPtr slow = pool_->TryReserve({2, 2}, 400, SharedId{7});
  ASSERT_TRUE(fast && slow);
  EXPECT_EQ(pool_->usage().reserved_bytes, 400U);
  EXPECT_FALSE(pool_->TryReserve({1, 1}, 10));
  fast = nullptr;
  EXPECT_TRUE(pool_->TryReserve({1, 1}, 10));
  EXPECT_FALSE(pool_->TryReserve({2, 2}, 10));
  EXPECT_EQ(pool_->usage().reserved_bytes, 400U);
  slow = nullptr;
  EXPECT_EQ(pool_->usage().reserved_bytes, 0U);
}

TEST_F(PoolTest, SharingDoesNotLetAConnectionKeepMoreThanItsShare) {
  for (SharedId id = 0; id < 10; ++id) {
    const ReservationPtr fast = pool_->TryReserve({1, 1}, 100, id);
    ASSERT_TRUE(fast);
    if (ReservationPtr slow = pool_->TryReserve({2, 2}, 100, id)) running_.push_back(slow);
  }
  EXPECT_EQ(pool_->usage().reserved_bytes, 400U);
}

TEST_F(PoolTest, SlowConnectionsThatShareTheirBytesDoNotBlockTheirFlow) {
  for (std::uint64_t connection = 1; connection <= 100; ++connection) {
    running_.push_back(pool_->TryReserve({1, connection}, 5000, SharedId{7}));
    ASSERT_TRUE(running_.back());
  }
  EXPECT_TRUE(pool_->TryReserve({1, 101}, 100));
}

TEST_F(PoolTest, AShrunkReservationReturnsTheRestAndCanBeShared) {
  Ask(1, 400);
  running_.front() = pool_->Shrink(running_.front(), 100, SharedId{7});
  running_.push_back(pool_->TryReserve({2, 2}, 100, SharedId{7}));
  EXPECT_EQ(pool_->usage().reserved_bytes, 100U);
}

TEST_F(PoolTest, AChargeBeyondTheCeilingIsRefusedExceptForABystander) {
  for (int i = 0; i < 2; ++i) running_.push_back(pool_->TryCharge({1, 1}, 500, 1000));
  EXPECT_EQ(pool_->usage().reserved_bytes, 1000U);
  EXPECT_FALSE(pool_->TryCharge({1, 1}, 100, 1000));
  EXPECT_TRUE(pool_->TryCharge({2, 2}, 100, 1000));
}

TEST_F(PoolTest, ANewSizeAppliesToLaterRequests) {
  Ask(1, 400);
  pool_->Resize(300);
  Ask(2, 100);
  EXPECT_EQ(granted_[2], 0U);
  pool_->Resize(600);
  EXPECT_EQ(granted_[2], 100U);
}

TEST_F(PoolTest, ALongQueueOfCancelledRequestsDoesNotOverflowTheStack) {
  Ask(1, 1000);
  for (int i = 0; i < 100'000; ++i) pool_->Reserve({1}, 1000, [](const ReservationPtr&) {});
  FinishOldest();
  EXPECT_EQ(pool_->usage().waiting, 0U);
  EXPECT_EQ(pool_->usage().reserved_bytes, 0U);
}

TEST_F(PoolTest, ThreadsNeverExceedTheCapacityAndNoneWaitsForEver) {
  std::atomic<std::size_t> in_use{0};
  const auto work = [&](Flow flow) {
    for (std::size_t bytes = 1; bytes <= 500; ++bytes) {
      const auto granted = std::make_shared<std::promise<ReservationPtr>>();
      auto future = granted->get_future();
      pool_->Reserve({flow}, bytes,
                     [granted](ReservationPtr memory) { granted->set_value(std::move(memory)); });
      const ReservationPtr memory = future.get();
      EXPECT_LE(in_use += bytes, 1000U);
      in_use -= bytes;
    }
  };
  std::vector<std::jthread> threads(4);
  for (std::size_t i = 0; i < threads.size(); ++i) threads[i] = std::jthread(work, i / 2);
  threads.clear();
  EXPECT_EQ(pool_->usage().reserved_bytes, 0U);
}

}  // namespace
}  // namespace quorate::server::budget
