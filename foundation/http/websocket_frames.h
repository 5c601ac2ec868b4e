// WebSocketFrames: the framing of RFC 6455 on the server's side, without extensions.
//
// Thread: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::http {

enum class Opcode : std::uint8_t {
  kContinuation = 0,
  kText = 1,
  kBinary = 2,
  kClose = 8,
  kPing = 9,
  kPong = 10,
};

struct WebSocketMessage {
  Opcode opcode;  // never kContinuation
  std::string payload;
};

// Joins a client's frames to messages.
class WebSocketReader {
 public:
  explicit WebSocketReader(std::size_t message_bytes_max) : bytes_max_(message_bytes_max) {}

  void Add(std::string_view bytes);
  // nullopt: more bytes are needed. Errors: kInvalidArgument for a violation of the protocol, and
  // kResourceExhausted as soon as a frame announces too much.
  Result<std::optional<WebSocketMessage>> Next();

 private:
  struct Frame {
    bool is_final;
    Opcode opcode;
    std::string payload;
  };
  Result<std::optional<Frame>> NextFrame();

  const std::size_t bytes_max_;
  std::string input_;
  std::size_t consumed_ = 0;
  std::optional<WebSocketMessage> partial_;
};

std::string EncodeFrame(Opcode opcode, std::string_view payload, bool is_final = true);

}  // namespace quorate::http
