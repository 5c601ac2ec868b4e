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
  void Ask(Flow flow, std::size_t bytes, int times = 1) {
    const auto take = [this, flow, bytes](ReservationPtr memory) {
      granted_[flow] += bytes;
      running_.push_back(std::move(memory));
    };
    for (int i = 0; i < times; ++i) {
      if (ReservationPtr memory = pool_->TryReserve(flow, bytes)) {
        take(std::move(memory));
      } else {
        pool_->Reserve(flow, bytes, take);
      }
    }
  }
  void FinishOldest() {
    const ReservationPtr oldest = std::move(running_.at(0));
    running_.pop_front();
  }
  void TearDown() override { pool_->DropWaiters(); }

  const std::shared_ptr<Pool> pool_ = std::make_shared<Pool>(1000);
  std::map<Flow, std::size_t> granted_;
  std::deque<ReservationPtr> running_;
};

TEST_F(PoolTest, AGreedyFlowLeavesHalfAndANewcomerDoesNotWait) {
  Ask(1, 10, 500);
  EXPECT_EQ(granted_[1], 500U);
  EXPECT_EQ(pool_->waiting_bytes(1), 4500U);
  Ask(2, 400);
  EXPECT_EQ(granted_[2], 400U);
}

TEST_F(PoolTest, WaitingFlowsGetEqualBytesWhateverTheirRequests) {
  Ask(1, 5, 20'000);
  Ask(2, 40, 2500);
  while (granted_[1] < 50'000) FinishOldest();
  EXPECT_NEAR(static_cast<double>(granted_[2]), 50'000, 10'000);
}

TEST_F(PoolTest, ARequestLargerThanThePoolRunsAloneAndIsNotStarved) {
  Ask(1, 10, 1000);
  Ask(2, 5000);
  while (granted_[2] == 0) FinishOldest();
  EXPECT_EQ(running_.size(), 1U);
  EXPECT_LE(granted_[1], 1500U);
}

TEST_F(PoolTest, MemoryIsWantedByItsOwnFlowOrWhenThePoolIsExhausted) {
  Ask(1, 100);
  Ask(2, 400, 2);
  EXPECT_FALSE(running_.at(0)->wanted());
  EXPECT_TRUE(running_.at(1)->wanted());
  Ask(3, 600);
  EXPECT_TRUE(running_.at(0)->wanted());
}

TEST_F(PoolTest, ALongQueueOfCancelledRequestsDoesNotOverflowTheStack) {
  Ask(1, 1000);
  for (int i = 0; i < 100'000; ++i) pool_->Reserve(1, 1000, [](const ReservationPtr&) {});
  FinishOldest();
  EXPECT_EQ(pool_->usage().waiting, 0U);
  EXPECT_EQ(pool_->usage().reserved_bytes, 0U);
}

TEST_F(PoolTest, ThreadsNeverExceedTheCapacityAndNoneWaitsForEver) {
  std::atomic<std::size_t> in_use{0};
  const auto work = [&](Flow flow) {
    for (std::size_t bytes = 1; bytes <= 1000; ++bytes) {
      const auto granted = std::make_shared<std::promise<ReservationPtr>>();
      auto future = granted->get_future();
      pool_->Reserve(flow, bytes,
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
