// A call's deadline and its entry in the event loop's list.
#include "server/rpc/call_deadline.h"

#include <gtest/gtest.h>

#include <chrono>
#include <memory>
#include <optional>

#include "tests/foundation/net/fixture.h"

namespace quorate::server::rpc {
namespace {

TEST(CallDeadlineTest, IsStillKnownWhenTheCallHasEnded) {
  net::RunningLoop loop("deadline");
  const auto context = std::make_shared<LoopContext>(loop.loop);
  const auto when = net::EventLoop::Now() + std::chrono::hours(1);
  CallDeadline deadline;
  EXPECT_EQ(deadline.when(), std::nullopt);
  loop.loop.RunSync([&] {
    deadline.Set(*context, when, nullptr);
    deadline.Drop(*context);
    deadline.Drop(*context);  // a call may end twice: answered, then closed
    context->Shut();
  });
  EXPECT_EQ(deadline.when(), when);
}

}  // namespace
}  // namespace quorate::server::rpc
