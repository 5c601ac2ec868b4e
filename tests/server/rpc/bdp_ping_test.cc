#include "server/rpc/bdp_ping.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

#include "tests/server/rpc/raw_peer.h"
#include "tests/support/wait.h"

namespace quorate::server::rpc {
namespace {

using ::testing::HasSubstr;

constexpr std::uint8_t kAck = 0x1;

std::string BdpFrame(std::uint8_t flags) {
  return Frame(kPing, flags, 0, {BdpPing::kPayload.begin(), BdpPing::kPayload.end()});
}

TEST(BdpPingTest, WaitsUntilASampleIsSent) {
  BdpPing ping;
  EXPECT_FALSE(ping.DataSent(100));
  EXPECT_TRUE(ping.Defer(BdpPing::kPayload));
  EXPECT_FALSE(ping.DataSent(BdpPing::kSampleBytes - 101));
  EXPECT_TRUE(ping.DataSent(1));
  ping.Acknowledged();
  EXPECT_TRUE(ping.Defer(BdpPing::kPayload));
}

TEST(BdpPingTest, DoesNotWaitDuringALargeTransfer) {
  BdpPing ping;
  for (int i = 0; i < 3; ++i) {
    EXPECT_FALSE(ping.DataSent(BdpPing::kSampleBytes));
    EXPECT_FALSE(ping.Defer(BdpPing::kPayload));
  }
  EXPECT_TRUE(ping.Defer(BdpPing::kPayload));
}

TEST(BdpPingTest, OnlyOnePingWithThatPayloadWaits) {
  BdpPing ping;
  EXPECT_FALSE(ping.Defer(std::array<std::uint8_t, 8>{}));
  EXPECT_TRUE(ping.Defer(BdpPing::kPayload));
  EXPECT_FALSE(ping.Defer(BdpPing::kPayload));
}

TEST(BdpPingTest, AKeepaliveOvertakesIt) {
  const RpcHarness harness;
  const RawClient client(harness);
  client.Greet();
  client.Send(BdpFrame(0) + Frame(kPing, 0, 0, "12345678"));
  const std::string received = client.ReadUntil(BdpFrame(kAck));
  EXPECT_THAT(received.substr(0, received.find(BdpFrame(kAck))),
              HasSubstr(Frame(kPing, kAck, 0, "12345678")));
}

TEST(BdpPingTest, IsAcknowledgedWithinALargeResponse) {
  constexpr std::string_view kEnd = "end of the message";
  const RpcHarness harness;
  const RawClient client(harness);
  client.Greet();
  std::string call = CallBytes(1, 60000);
  call.replace(call.size() - kEnd.size(), kEnd.size(), kEnd);
  client.Send(BdpFrame(0) + call);
  const std::string received = client.ReadUntil(std::string(kEnd));
  EXPECT_THAT(received, HasSubstr(BdpFrame(kAck)));
}

TEST(BdpPingTest, AFloodOfPingsEndsTheConnection) {
  const RpcHarness harness;
  const RawClient client(harness);
  client.Greet();
  std::string flood;
  for (int i = 0; i < 5000; ++i) flood += BdpFrame(0);
  client.Send(flood);
  client.ReadAll();
  EXPECT_TRUE(test::WaitFor([&] { return harness.server->connection_count() == 0; }));
}

}  // namespace
}  // namespace quorate::server::rpc
