// A server that asks its clients to reconnect still delivers their last responses.
#include <gtest/gtest.h>

#include "tests/server/rpc/harness.h"
#include "tests/server/rpc/raw_peer.h"
#include "tests/support/wait.h"

namespace quorate::server::rpc {
namespace {

constexpr std::string_view kDrainPing("qdrain\0\0", 8);

// Returns when the server has sent its last GOAWAY, and has no stream left.
void CallAcrossGoaway(RpcHarness& harness, const RawClient& client) {
  client.Greet();
  client.Send(OpenStream(1, "/test.Echo/Never") + Frame(kData, 0x1, 1, std::string(5, '\0')));
  ASSERT_TRUE(test::WaitFor([&] { return harness.kept_count == 1; }));
  harness.server->SetKeepAlive(false);
  ASSERT_NE(client.ReadUntil(std::string(kDrainPing)), "");
  client.Send(Frame(kPing, 0x1, 0, std::string(kDrainPing)));
  ASSERT_NE(client.ReadUntil(Frame(kGoaway, 0, 0, std::string("\0\0\0\1\0\0\0\0", 8))), "");
  harness.loop.loop.RunSync([&] { harness.kept.front()->Reply("last response"); });
  ASSERT_TRUE(test::WaitFor([&] { return harness.server->counters().streams_open == 0; }));
}

bool Closes(const RpcHarness& harness, std::chrono::seconds within) {
  return test::WaitFor([&] { return harness.server->connection_count() == 0; }, within);
}

// The socket was closed a second after the response was queued. The client's next WINDOW_UPDATE
// then caused a reset, which destroyed what it had not read yet.
TEST(LastResponseTest, AfterAGoawayTheClientClosesTheConnection) {
  RpcHarness harness;
  {
    const RawClient client(harness);
    ASSERT_NO_FATAL_FAILURE(CallAcrossGoaway(harness, client));
    EXPECT_FALSE(Closes(harness, std::chrono::seconds(2)));
    EXPECT_NE(client.ReadUntil("last response"), "");
  }
  EXPECT_TRUE(Closes(harness, std::chrono::seconds(60)));
}

TEST(LastResponseTest, AServerThatStopsDoesNotWaitForThat) {
  RpcHarness harness;
  const RawClient client(harness);
  ASSERT_NO_FATAL_FAILURE(CallAcrossGoaway(harness, client));
  const auto started = std::chrono::steady_clock::now();
  harness.server->Drain(std::chrono::seconds(60));
  EXPECT_LT(std::chrono::steady_clock::now() - started, std::chrono::seconds(30));
}

// After "Connection: close", what the client had not read within five seconds was dropped.
TEST(LastResponseTest, AnHttp1ClientMayReadItSlowly) {
  const std::string body(std::size_t{32} << 20U, 'x');  // more than the sockets hold
  auto router = std::make_shared<Router>();
  router->Http("/list", [&body](const std::shared_ptr<http::HttpExchange>& exchange) {
    exchange->Respond({200, {}, body});
  });
  RpcHarness harness({}, router);
  harness.server->SetKeepAlive(false);
  const RawClient client(harness);
  client.Send("GET /list HTTP/1.1\r\nHost: a\r\n\r\n");
  ASSERT_TRUE(test::WaitFor([&] { return harness.server->connection_count() == 1; }));
  EXPECT_FALSE(Closes(harness, std::chrono::seconds(6)));
  EXPECT_TRUE(client.ReadAll().ends_with(body));
}

}  // namespace
}  // namespace quorate::server::rpc
