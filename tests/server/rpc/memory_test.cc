// Requests and responses that reserve their memory.
#include "server/budget/pool.h"
#include "tests/server/rpc/grpc_peer.h"
#include "tests/server/rpc/raw_peer.h"
#include "tests/support/wait.h"

namespace quorate::server::rpc {
namespace {

class CallMemoryTest : public testing::Test {
 protected:
  ServerOptions Options(std::chrono::milliseconds stall_timeout) const {
    ServerOptions options;
    options.request_pool = pool_;
    options.stall_timeout = stall_timeout;
    return options;
  }
  bool Reserved(bool any) const {
    return test::WaitFor([&] { return (pool_->usage().reserved_bytes > 0) == any; });
  }
  void WantEverything() {
    pool_->Reserve(0, pool_->capacity(), [](const budget::ReservationPtr&) {});
  }

  const std::shared_ptr<budget::Pool> pool_ = std::make_shared<budget::Pool>(4U << 20U);
};

TEST_F(CallMemoryTest, LargeRequestsWaitForMemoryWhileSmallOnesPass) {
  ServerOptions options = Options(std::chrono::minutes(1));
  options.input_bytes_max = 1U << 20U;  // so the waiting ones cannot have been received
  const RpcHarness harness(options);
  GrpcPeer peer(harness.address());
  budget::ReservationPtr all = pool_->TryReserve(0, pool_->capacity());
  const std::string large(1'500'000, 'x');
  std::vector<std::future<GrpcAnswer>> calls(10);
  for (auto& call : calls) call = peer.Start("/test.Echo/Unary", large);
  EXPECT_TRUE(test::WaitFor([&] { return pool_->usage().waiting == calls.size(); }));
  EXPECT_EQ(peer.Call("/test.Echo/Unary", "small").message, "small");
  all.reset();
  for (auto& call : calls) EXPECT_TRUE(call.get().message == large);
  EXPECT_TRUE(Reserved(false));
}

TEST_F(CallMemoryTest, ARequestThatStopsHalfwayGivesUpItsMemoryWhenAnotherWaits) {
  const RpcHarness harness(Options(std::chrono::milliseconds(20)));
  const RawClient client(harness);
  client.Greet();
  const auto prefix = MakePrefix(1'000'000);
  client.Send(OpenStream(1, "/test.Echo/Unary") +
              Frame(kData, 0, 1, {prefix.data(), prefix.size()}));
  ASSERT_TRUE(Reserved(true));
  WantEverything();
  EXPECT_TRUE(Reserved(false));
  EXPECT_EQ(harness.server->counters().stalled_calls, 1U);
  client.Send(CallBytes(3, 10));
  EXPECT_NE(client.ReadUntil("xxxxxxxxxx"), "") << "the connection stays";
}

TEST_F(CallMemoryTest, AStreamHoldsMemoryUntilItsClientHasReadOrIsInTheWay) {
  const auto router = std::make_shared<Router>();
  router->Streaming("/test.Echo/Large", [this](const std::shared_ptr<Stream>& stream) {
    stream->Send(std::string(100'000, 'x') + "end");
    stream->Hold(pool_->TryReserve(1, 100'000));
    stream->OnCancel([stream] {});
  });
  const RpcHarness harness(Options(std::chrono::milliseconds(20)), router);
  const RawClient client(harness);
  client.Greet();
  client.Send(OpenStream(1, "/test.Echo/Large"));
  ASSERT_TRUE(Reserved(true));
  const std::string more("\0\x1\0\0", 4);
  client.Send(Frame(kWindowUpdate, 0, 0, more) + Frame(kWindowUpdate, 0, 1, more));
  EXPECT_NE(client.ReadUntil("xend"), "");
  EXPECT_TRUE(Reserved(false));

  client.Send(OpenStream(3, "/test.Echo/Large"));
  ASSERT_TRUE(Reserved(true));
  WantEverything();
  EXPECT_NE(client.ReadUntil(Frame(kResetStream, 0, 3, std::string("\0\0\0\x2", 4))), "");
  EXPECT_TRUE(Reserved(false));
}

}  // namespace
}  // namespace quorate::server::rpc
