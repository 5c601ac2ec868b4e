// The messages of a gRPC request, without a stream.
#include "server/rpc/request_messages.h"

#include <gtest/gtest.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace quorate::server::rpc {
namespace {

std::string Packet(const std::string& message) {
  const auto prefix = MakePrefix(message.size());
  return std::string(prefix.begin(), prefix.end()) + message;
}

// What a handler that takes everything gets now; an error as its text.
std::vector<std::string> DeliverMessages(RequestMessages& messages) {
  std::vector<std::string> got;
  messages.Deliver([&got](const Result<std::string>& message) {
    got.push_back(message.ok() ? *message : "error: " + message.error().message);
    return true;
  });
  return got;
}

using Got = std::vector<std::string>;

TEST(RequestMessagesTest, MessagesComeWholeHoweverTheirBytesArrive) {
  const std::string bytes = Packet("one") + Packet("") + Packet(std::string(300, 'x'));
  for (const std::size_t step : {1U, 4U, 7U, 1000U}) {
    RequestMessages messages(1000);
    Got got;
    for (std::size_t at = 0; at < bytes.size(); at += step) {
      messages.Add(std::string_view(bytes).substr(at, step));
      for (std::string& message : DeliverMessages(messages)) got.push_back(std::move(message));
    }
    EXPECT_EQ(got, (Got{"one", "", std::string(300, 'x')})) << step << " bytes at a time";
    EXPECT_TRUE(messages.empty());
  }
}

TEST(RequestMessagesTest, OneWholeMessageNeedsNoBuffer) {
  RequestMessages messages(100);
  EXPECT_EQ(messages.Whole(Packet("request")), "request");
  EXPECT_EQ(messages.Whole(Packet("request") + "x"), std::nullopt);
  EXPECT_EQ(messages.Whole(Packet("request").substr(0, 11)), std::nullopt);
  EXPECT_EQ(messages.Whole(Packet(std::string(101, 'x'))), std::nullopt) << "too large";
  EXPECT_EQ(messages.Whole("\1" + Packet("request").substr(1)), std::nullopt) << "compressed";
  messages.Add(std::string_view("\0", 1));
  EXPECT_EQ(messages.Whole(Packet("request")), std::nullopt) << "it continues what is held";
}

TEST(RequestMessagesTest, AMessageAboveTheLimitEndsEverything) {
  RequestMessages messages(10);
  messages.Add(Packet("fits") + Packet(std::string(11, 'x')).substr(0, 5) + "more");
  EXPECT_EQ(DeliverMessages(messages),
            (Got{"fits", "error: grpc: received message larger than max (11 vs. 10)"}))
      << "the prefix is enough to know";
  EXPECT_TRUE(messages.empty());
}

TEST(RequestMessagesTest, OnlyTheEncodingThatTheHeadersNameIsUnpacked) {
  const std::string packed = "\1" + Packet("abc").substr(1);
  for (const std::string_view encoding : {"", "identity"}) {
    RequestMessages messages(10);
    EXPECT_TRUE(messages.SetEncoding(encoding));
    messages.Add(packed);
    EXPECT_EQ(DeliverMessages(messages),
              Got{"error: grpc: compressed flag set with identity or empty encoding"});
  }
  RequestMessages messages(10);
  EXPECT_FALSE(messages.SetEncoding("snappy"));
  EXPECT_TRUE(messages.SetEncoding("gzip"));
  messages.Add(Packet("plain"));
  EXPECT_EQ(DeliverMessages(messages), Got{"plain"}) << "a client need not compress each message";
}

TEST(RequestMessagesTest, APausedHandlerHoldsBackTheClient) {
  RequestMessages messages(10);
  const std::string two = Packet("a") + Packet("b");
  messages.Add(two);
  Got got;
  const auto take_one = [&](const Result<std::string>& message) {
    got.push_back(*message);
    messages.Pause();
    return true;
  };
  messages.Deliver(take_one);
  EXPECT_EQ(got, Got{"a"});
  EXPECT_EQ(messages.TakeFreed(), 0U);
  messages.Add(Packet("c"));
  EXPECT_EQ(DeliverMessages(messages), Got{}) << "still paused";
  EXPECT_EQ(messages.TakeFreed(), 0U);

  EXPECT_TRUE(messages.Resume()) << "somebody must deliver the rest";
  EXPECT_EQ(DeliverMessages(messages), (Got{"b", "c"}));
  EXPECT_EQ(messages.TakeFreed(), two.size() + Packet("c").size());
  EXPECT_EQ(messages.TakeFreed(), 0U);
  EXPECT_FALSE(messages.Resume()) << "was not paused";
}

TEST(RequestMessagesTest, AHandlerMayPauseAndResumeWhileItGetsAMessage) {
  RequestMessages messages(10);
  messages.Add(Packet("a") + Packet("b"));
  Got got;
  messages.Deliver([&](const Result<std::string>& message) {
    got.push_back(*message);
    messages.Pause();
    EXPECT_FALSE(messages.Resume()) << "the running Deliver goes on";
    return true;
  });
  EXPECT_EQ(got, (Got{"a", "b"}));
}

TEST(RequestMessagesTest, ReportsTheGrowthOfItsBuffer) {
  RequestMessages messages(5000);
  const std::string packet = Packet(std::string(5000, 'x'));
  messages.Add(packet.substr(0, 6));
  DeliverMessages(messages);
  EXPECT_GE(messages.memory_bytes(), packet.size());
  messages.Add(packet.substr(6));
  DeliverMessages(messages);
  EXPECT_LT(messages.memory_bytes(), 100U) << "delivered, and not held any more";
}

}  // namespace
}  // namespace quorate::server::rpc
