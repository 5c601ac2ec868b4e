#include "foundation/base/wake_batch.h"

#include <gtest/gtest.h>

#include <optional>

namespace quorate {
namespace {

struct Sleeper : Wakeable {
  void Wake() override { ++woken; }
  int woken = 0;
};

TEST(WakeBatchTest, WithoutABatchTheSleeperIsWokenAtOnce) {
  const auto sleeper = std::make_shared<Sleeper>();
  WakeBatch::WakeLater(sleeper);
  EXPECT_EQ(sleeper->woken, 1);
}

TEST(WakeBatchTest, ABatchWakesEachSleeperOnceAtItsEnd) {
  const auto first = std::make_shared<Sleeper>();
  const auto second = std::make_shared<Sleeper>();
  {
    const WakeBatch batch;
    for (int i = 0; i < 3; ++i) {
      WakeBatch::WakeLater(first);
      WakeBatch::WakeLater(second);
    }
    EXPECT_EQ(first->woken, 0);
  }
  EXPECT_EQ(first->woken, 1);
  EXPECT_EQ(second->woken, 1);
}

TEST(WakeBatchTest, AProducerDoesTheWorkOfOneConsumerAtMostAndNoneWhileItIsBusy) {
  struct Helped final : Sleeper {
    bool HasLittleWork() override { return true; }
    void WorkHere() override { ++helped; }
    int helped = 0;
  };
  const auto first = std::make_shared<Helped>();
  const auto second = std::make_shared<Helped>();
  for (const bool busy : {false, true}) {
    const WakeBatch batch;
    WakeBatch::SetBusy(busy);
    WakeBatch::WakeLater(first);
    WakeBatch::WakeLater(second);
  }
  EXPECT_EQ(first->helped + second->helped, 1);
  EXPECT_EQ(first->woken + second->woken, 3);
}

TEST(WakeBatchTest, AnIdleConsumerWakesTheOthers) {
  struct Deputy final : Sleeper {
    bool TryToWakeAll(const std::vector<std::shared_ptr<Wakeable>>& sleepers) override {
      if (is_idle) to_wake = sleepers.size();
      return is_idle;
    }
    bool is_idle = false;
    std::size_t to_wake = 0;
  };
  const auto other = std::make_shared<Sleeper>();
  const auto deputy = std::make_shared<Deputy>();
  for (const bool is_idle : {false, true}) {
    deputy->is_idle = is_idle;
    const WakeBatch batch;
    WakeBatch::WakeLater(other);
    WakeBatch::WakeLater(deputy);
    WakeBatch::WakeLater(std::make_shared<Sleeper>());
  }
  EXPECT_EQ(other->woken, 1) << "only while the deputy was busy";
  EXPECT_EQ(deputy->to_wake, 3U);
}

TEST(WakeBatchTest, AnInnerBatchLeavesItToTheOuter) {
  const auto sleeper = std::make_shared<Sleeper>();
  {
    const WakeBatch outer;
    {
      const WakeBatch inner;
      WakeBatch::WakeLater(sleeper);
    }
    EXPECT_EQ(sleeper->woken, 0);
  }
  EXPECT_EQ(sleeper->woken, 1);
}

TEST(WakeBatchTest, TellsWhenTheFirstSleeperCameSoThatAFlushCanBePlanned) {
  const auto sleeper = std::make_shared<Sleeper>();
  int planned = 0;
  WakeBatch batch([&planned] { ++planned; });
  WakeBatch::WakeLater(sleeper);
  WakeBatch::WakeLater(sleeper);
  EXPECT_EQ(planned, 1);
  batch.Flush();
  EXPECT_EQ(sleeper->woken, 1);
  WakeBatch::WakeLater(sleeper);
  EXPECT_EQ(planned, 2);
}

}  // namespace
}  // namespace quorate
