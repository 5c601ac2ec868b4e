// What a call's handler may use on any thread.
#include "server/rpc/call_state.h"

#include <gtest/gtest.h>

#include <atomic>
#include <thread>
#include <vector>

namespace quorate::server::rpc {
namespace {

TEST(CallStateTest, OneOfManyAnswersCounts) {
  for (int round = 0; round < 100; ++round) {
    CallState call;
    std::atomic<int> claimed{0};
    std::vector<std::thread> threads;
    threads.reserve(3);
    for (int i = 0; i < 3; ++i) {
      threads.emplace_back([&] { claimed += call.ClaimAnswer() ? 1 : 0; });
    }
    for (std::thread& thread : threads) thread.join();
    EXPECT_EQ(claimed, 1);
    EXPECT_TRUE(call.answered());
    EXPECT_FALSE(call.cancelled()) << "an answer is no cancel";
  }
}

TEST(CallStateTest, BufferedBytesNeverFallBelowZero) {
  CallState call;
  call.AddBuffered(10);
  call.RemoveBuffered(4);
  EXPECT_EQ(call.buffered_bytes(), 6U);
  call.RemoveBuffered(7);
  EXPECT_EQ(call.buffered_bytes(), 0U);
}

}  // namespace
}  // namespace quorate::server::rpc
