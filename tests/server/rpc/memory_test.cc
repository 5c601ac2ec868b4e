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
    options.memory.requests = pool_;
    options.stall_timeout = stall_timeout;
    return options;
  }
  bool Reserved(bool any) const {
    return test::WaitFor([&] { return (pool_->usage().reserved_bytes > 0) == any; });
  }
  void WantEverything() {
    pool_->Resize(2);
    pool_->Reserve({}, 1, [](const budget::ReservationPtr&) {});
  }

  // Each stream gets one message, which holds memory.
  std::shared_ptr<Router> ServeLarge(std::size_t bytes) {
    auto router = std::make_shared<Router>();
    const auto message = std::make_shared<const std::string>(std::string(bytes, 'x') + "end");
    router->Streaming("/test.Echo/Large", [this, message](const std::shared_ptr<Stream>& stream) {
      stream->Hold(pool_->TryReserve({1}, 100));
      stream->Send(message);
      stream->OnCancel([stream] {});
    });
    return router;
  }
  static std::string Reset(std::uint32_t id, char code) {
    return Frame(kResetStream, 0, id, std::string(3, '\0') + code);
  }
  // The server has handled all earlier frames when it answers.
  static std::string Sync(const RawClient& client) {
    client.Send(Frame(kPing, 0, 0, "12345678"));
    return client.ReadUntil("12345678");
  }

  const std::shared_ptr<budget::Pool> pool_ = std::make_shared<budget::Pool>(4U << 20U);
};

TEST_F(CallMemoryTest, LargeRequestsWaitForMemoryWhileSmallOnesPass) {
  ServerOptions options = Options(std::chrono::minutes(1));
  options.memory.open_calls->Resize(2U << 20U);  // so the waiting ones cannot have been received
  const RpcHarness harness(options);
  GrpcPeer peer(harness.address());
  budget::ReservationPtr all = pool_->TryReserve({}, pool_->capacity());
  const std::string large(1'500'000, 'x');
  std::vector<std::future<GrpcAnswer>> calls(10);
  for (auto& call : calls) call = peer.Start("/test.Echo/Unary", large);
  EXPECT_TRUE(test::WaitFor([&] { return pool_->usage().waiting == calls.size(); }));
  EXPECT_EQ(peer.Call("/test.Echo/Unary", "small").message, "small");
  all.reset();
  for (auto& call : calls) EXPECT_TRUE(call.get().message == large);
  EXPECT_TRUE(Reserved(false));
}

// A put of 100 kB waited a round trip for its window, although the pool was empty.
TEST_F(CallMemoryTest, ARequestWithinTheFirstWindowArrivesAtOnceButStillWaitsForMemory) {
  const RpcHarness harness(Options(std::chrono::minutes(1)));
  const RawClient client(harness);
  client.Greet();
  client.Send(Frame(kSettings, /*flags=*/1, 0, ""));  // acknowledges the server's window
  budget::ReservationPtr all = pool_->TryReserve({}, pool_->capacity());
  const budget::ReservationPtr rest = pool_->TryReserve({1}, pool_->capacity() / 2);
  const auto prefix = MakePrefix(100'000);
  std::string request =
      OpenStream(1, "/test.Echo/Unary") + Frame(kData, 0, 1, {prefix.data(), prefix.size()});
  for (int frame = 1; frame <= 10; ++frame)
    request += Frame(kData, /*flags=*/frame == 10 ? 1 : 0, 1, std::string(10'000, 'x'));
  client.Send(request);
  EXPECT_EQ(Sync(client).find("xxxxxxxxxx"), std::string::npos);
  EXPECT_EQ(pool_->usage().waiting, 1U);
  all.reset();
  EXPECT_NE(client.ReadUntil("xxxxxxxxxx"), "");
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
  const RpcHarness harness(Options(std::chrono::milliseconds(20)), ServeLarge(100'000));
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

TEST_F(CallMemoryTest, AStreamThatWaitsForItsTurnOnASlowConnectionIsNotReset) {
  RpcHarness harness(Options(std::chrono::milliseconds(300)), ServeLarge(100'000));
  const RawClient client(harness);
  client.Greet();
  // A stream that arrived alone would use up its own window, and so really be stalled.
  std::string requests;
  for (std::uint32_t id = 1; id < 1000; id += 2) requests += OpenStream(id, "/test.Echo/Large");
  client.Send(requests);
  ASSERT_TRUE(test::WaitFor([&] { return pool_->usage().reserved_bytes == 50'000; }));
  // The server's loop paces the client, so a busy machine delays both alike.
  std::atomic<int> reads{0};
  net::Timer timer(harness.loop.loop);
  const std::function<void()> read = [&] {
    client.Send(Frame(kWindowUpdate, 0, 0, std::string("\0\0\x1\0", 4)));
    if (++reads == 10) WantEverything();
    EXPECT_EQ(harness.server->counters().stalled_calls, 0U);
    if (reads < 50) timer.Set(std::chrono::milliseconds(20), read);
  };
  harness.loop.loop.RunSync(read);
  EXPECT_TRUE(Reserved(false)) << "it has stopped reading";
  harness.loop.loop.RunSync([&] { timer.Cancel(); });
  EXPECT_EQ(reads, 50);
}

// Each stream was charged for the shared message, and the connection was closed.
TEST_F(CallMemoryTest, AReservedMessageDoesNotCountAgainForEachStream) {
  const ServerOptions options = Options(std::chrono::minutes(1));
  options.memory.open_calls->Resize(4U << 20U);
  const RpcHarness harness(options, ServeLarge(100'000));
  const RawClient client(harness);
  client.Greet();
  for (std::uint32_t id = 1; id < 2000; id += 2) client.Send(OpenStream(id, "/test.Echo/Large"));
  EXPECT_TRUE(test::WaitFor([&] { return harness.server->counters().calls == 1000; }));
}

TEST_F(CallMemoryTest, TooManyOpenCallsAreRefusedButRunningCallsAndOtherConnectionsGoOn) {
  const auto prefix = MakePrefix(1'500'000);
  for (const bool complete :
       {false, true}) {  // requests that never end; responses that are never read
    const ServerOptions options = Options(std::chrono::minutes(1));
    budget::Pool& open_calls = *options.memory.open_calls;
    open_calls.Resize(1U << 20U);
    const RpcHarness harness(options);
    {
      const RawClient client(harness);
      client.Greet();
      client.Send(OpenStream(1, "/test.Echo/Upper"));
      for (std::uint32_t id = 3; id < 400; id += 2) {
        client.Send(complete ? CallBytes(id, 15'000)
                             : OpenStream(id, "/test.Echo/Unary") +
                                   Frame(kData, 0, id,
                                         std::string(prefix.data(), prefix.size()) +
                                             std::string(16'000, 'x')));
      }
      ASSERT_NE(client.ReadUntil(Reset(399, '\x7')), "");
      EXPECT_LE(open_calls.usage().reserved_bytes, open_calls.capacity());
      EXPECT_EQ(GrpcPeer(harness.address()).Call("/test.Echo/Unary", "alive").message, "alive");
      client.Send(Frame(kData, 0, 1, std::string("\0\0\0\0\x5hello", 10)) +
                  Frame(kWindowUpdate, 0, 0, std::string("\x1\0\0\0", 4)));
      EXPECT_NE(client.ReadUntil("HELLO"), "");
    }
    EXPECT_TRUE(test::WaitFor([&] { return open_calls.usage().reserved_bytes == 0; }));
  }
}

TEST_F(CallMemoryTest, UnreadResponsesToWritesAreLimitedForTheirUserAlone) {
  const ServerOptions options = Options(std::chrono::minutes(1));
  options.memory.write_responses->Resize(1'900'000);
  const auto router = std::make_shared<Router>();
  std::atomic<char> user{'a'};
  router->IdentifyUsers([&](std::string_view, const auto&) { return std::string(1, user); });
  router->Unary("/test.Echo/Unary", [](const auto& call) {
    call->Reply(std::string(call->request().empty() ? 100'000 : 1'900'000, 'x'));
  });
  const RpcHarness harness(options, router);
  const RawClient stuck(harness);
  stuck.Greet();
  stuck.Send(CallBytes(1, 1) + CallBytes(3, 1));
  ASSERT_NE(Sync(stuck), "");
  GrpcPeer peer(harness.address());
  EXPECT_EQ(peer.Call("/test.Echo/Unary", "").status.error_code(),
            grpc::StatusCode::RESOURCE_EXHAUSTED);
  user = 'b';
  EXPECT_TRUE(peer.Call("/test.Echo/Unary", "").status.ok());
}

TEST_F(CallMemoryTest, ASocketWithoutABufferStillGetsEverything) {
  const ServerOptions options = Options(std::chrono::minutes(1));
  options.memory.socket_buffers->Resize(1000);
  const auto taken = options.memory.socket_buffers->TryReserve({}, 1000);
  const RpcHarness harness(options);
  const std::string large(1'500'000, 'x');
  EXPECT_TRUE(GrpcPeer(harness.address()).Call("/test.Echo/Unary", large).message == large);
}

}  // namespace
}  // namespace quorate::server::rpc
