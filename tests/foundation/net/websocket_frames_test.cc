#include "foundation/http/websocket_frames.h"

#include <gtest/gtest.h>

namespace quorate::http {
namespace {

std::string ClientFrame(unsigned first, std::string payload) {
  const std::string mask = "\x01\x82\x03\x84";
  std::string frame = EncodeFrame(Opcode::kText, payload);
  frame.resize(frame.size() - payload.size());
  frame[0] = static_cast<char>(first);
  frame[1] = static_cast<char>(frame[1] | 0x80);
  for (std::size_t i = 0; i < payload.size(); ++i) {
    payload[i] = static_cast<char>(payload[i] ^ mask[i % 4]);
  }
  return frame + mask + payload;
}

TEST(WebSocketFramesTest, JoinsFragmentsThatArriveByteByByteAroundAPing) {
  const std::string large(70'000, 'x');
  const std::string bytes = ClientFrame(0x01, "a") + ClientFrame(0x89, "ping") +
                            ClientFrame(0x00, std::string(200, 'b')) + ClientFrame(0x80, large);
  WebSocketReader reader(100'000);
  std::vector<std::string> messages;
  for (const char byte : bytes) {
    reader.Add({&byte, 1});
    if (const auto message = reader.Next().value()) messages.push_back(message->payload);
  }
  EXPECT_EQ(messages, (std::vector<std::string>{"ping", "a" + std::string(200, 'b') + large}));
}

TEST(WebSocketFramesTest, RefusesWhatTheProtocolForbids) {
  for (const std::string& bytes :
       {EncodeFrame(Opcode::kText, "unmasked"), ClientFrame(0x80, "no beginning"),
        ClientFrame(0x01, "a") + ClientFrame(0x81, "b"), ClientFrame(0x09, "fragmented ping"),
        ClientFrame(0x83, "reserved opcode"), ClientFrame(0xC1, "compressed")}) {
    WebSocketReader reader(100);
    reader.Add(bytes);
    EXPECT_EQ(reader.Next().error().code, Code::kInvalidArgument);
  }
}

TEST(WebSocketFramesTest, RefusesALargeMessageBeforeItHasArrived) {
  WebSocketReader reader(100);
  reader.Add(ClientFrame(0x01, std::string(60, 'a')) +
             ClientFrame(0x80, std::string(41, 'b')).substr(0, 6));
  EXPECT_EQ(reader.Next().error().code, Code::kResourceExhausted);
}

}  // namespace
}  // namespace quorate::http
