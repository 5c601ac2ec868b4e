// FairThreadPool: clients take turns, however many tasks one of them submits.
#include "server/process/fair_thread_pool.h"

#include <gmock/gmock.h>

#include <atomic>
#include <future>
#include <string>
#include <vector>

#include "tests/support/wait.h"

namespace quorate::server::app {
namespace {

// One thread, which is busy until Release.
class FairThreadPoolTest : public testing::Test {
 protected:
  FairThreadPoolTest() {
    std::promise<void> begun;
    EXPECT_TRUE(background_.Run("first", [this, &begun] {
      begun.set_value();
      released_.get_future().wait();
    }));
    begun.get_future().wait();
  }

  bool Ask(const std::string& client) {
    return background_.Run(client, [this, client] {
      done_.push_back(client);
      ++ran_;
    });
  }
  // Runs all tasks, and returns the clients in the order in which their tasks ran.
  std::vector<std::string> Release(std::size_t tasks) {
    released_.set_value();
    EXPECT_TRUE(test::WaitFor([&] { return ran_ == tasks; })) << ran_;
    return done_;
  }

  std::promise<void> released_;
  std::vector<std::string> done_;  // by the only thread
  std::atomic<std::size_t> ran_{0};
  process::FairThreadPool background_{"test", 1};
};

// Regression: a client that guessed passwords blocked all other logins.
TEST_F(FairThreadPoolTest, AClientWaitsForOneTaskOfEachOther) {
  for (const char* client : {"greedy", "greedy", "greedy", "a", "b", "a"}) {
    ASSERT_TRUE(Ask(client));
  }
  EXPECT_THAT(Release(6), testing::ElementsAre("greedy", "a", "b", "greedy", "a", "greedy"));
}

TEST_F(FairThreadPoolTest, OneClientLeavesSlotsForTheOthers) {
  const auto fill = [this](const std::string& client) {
    int taken = 0;
    while (Ask(client)) ++taken;
    return taken;
  };
  EXPECT_EQ(fill("greedy"), 512);
  EXPECT_EQ(fill("another"), 256);
  EXPECT_TRUE(Ask("a"));
  released_.set_value();
}

TEST_F(FairThreadPoolTest, RejectsTasksAfterStop) {
  ASSERT_TRUE(Ask("a"));
  released_.set_value();
  background_.Stop();
  EXPECT_FALSE(Ask("a"));
}

}  // namespace
}  // namespace quorate::server::app
