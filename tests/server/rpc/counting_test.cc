// What the server counts of its calls, method by method.
#include "tests/server/rpc/grpc_peer.h"
#include "tests/server/rpc/harness.h"
#include "tests/support/wait.h"

namespace quorate::server::rpc {
namespace {

using ::quorate::test::WaitFor;

const MethodCounters& CountersOf(const RpcHarness& harness, const char* method) {
  return *harness.server->router().FindMethod(std::string("/test.Echo/") + method)->second.counters;
}

TEST(CountingTest, EveryCallIsCountedOnceByTheCodeOfItsAnswer) {
  RpcHarness harness;
  GrpcPeer peer(harness.address());
  for (int i = 0; i < 3; ++i) peer.Call("/test.Echo/Unary", "x");
  peer.Call("/test.Echo/Fail", "why");
  peer.Call("/test.Echo/Missing", "x");
  const MethodCounters& unary = CountersOf(harness, "Unary");
  EXPECT_EQ(unary.started, 3U);
  EXPECT_EQ(unary.handled[0], 3U);
  EXPECT_EQ(unary.received, 3U);
  EXPECT_EQ(unary.sent, 3U);
  EXPECT_EQ(CountersOf(harness, "Fail").handled[9], 1U) << "FAILED_PRECONDITION";
  EXPECT_EQ(CountersOf(harness, "Fail").sent, 0U);
}

TEST(CountingTest, ACallThatItsClientGivesUpIsCancelled) {
  RpcHarness harness;
  const MethodCounters& never = CountersOf(harness, "Never");
  const MethodCounters& stream = CountersOf(harness, "Upper");
  {
    GrpcPeer peer(harness.address());
    [[maybe_unused]] const auto call = peer.Start("/test.Echo/Never", "x");
    const auto open = peer.Open("/test.Echo/Upper");
    ASSERT_TRUE(open->Write("x"));
    EXPECT_EQ(open->Read(), "X");
    ASSERT_TRUE(WaitFor([&] { return never.started == 1 && stream.started == 1; }));
    EXPECT_EQ(never.handled[1] + stream.handled[1], 0U);
  }
  EXPECT_TRUE(WaitFor([&] { return never.handled[1] == 1 && stream.handled[1] == 1; }));
}

TEST(CountingTest, DurationsAreMeasuredOnlyWhenEnabled) {
  for (const bool asked : {false, true}) {
    ServerOptions options;
    options.time_calls = asked;
    RpcHarness harness(options);
    GrpcPeer peer(harness.address());
    peer.Call("/test.Echo/Unary", "x");
    const MethodCounters& counters = CountersOf(harness, "Unary");
    std::uint64_t timed = 0;
    for (const auto& count : counters.durations) timed += count;
    EXPECT_EQ(timed, asked ? 1U : 0U);
    EXPECT_EQ(counters.nanoseconds > 0, asked);
  }
}

}  // namespace
}  // namespace quorate::server::rpc
