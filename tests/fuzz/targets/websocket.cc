// A client's WebSocket frames: bytes in any pieces give the same messages and the same verdict, and
// a message that is encoded and masked is read back.
#include <utility>
#include <vector>

#include "foundation/base/check.h"
#include "foundation/http/websocket_frames.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::http {
namespace {

constexpr std::size_t kMessageBytesMax = 4096;

struct Outcome {
  std::vector<std::pair<Opcode, std::string>> messages;
  bool ok = false;
  bool operator==(const Outcome&) const = default;
};

Outcome Read(std::string_view bytes, std::size_t piece_bytes) {
  WebSocketReader reader(kMessageBytesMax);
  Outcome outcome;
  outcome.ok = fuzz::WriteInPieces(bytes, piece_bytes, [&](std::string_view piece) -> Status {
                 reader.Add(piece);
                 while (true) {
                   const auto message = TRY(reader.Next());
                   if (!message) return {};
                   outcome.messages.emplace_back(message->opcode, message->payload);
                 }
               }).ok();
  return outcome;
}

// A client's frame is a server's with a mask. A mask of zeros leaves the payload as it is.
std::string ClientFrame(Opcode opcode, std::string_view payload) {
  std::string frame = EncodeFrame(opcode, payload);
  frame[1] = static_cast<char>(frame[1] | '\x80');
  return frame.insert(frame.size() - payload.size(), 4, '\0');
}

FUZZ_TARGET(websocket) {
  fuzz::Feed feed(input);
  const std::size_t piece_bytes = 1 + std::size_t{feed.Byte()};
  const std::string_view bytes = feed.Rest();
  const Outcome whole = Read(bytes, bytes.size() + 1);
  CHECK(Read(bytes, piece_bytes) == whole);
  std::string encoded;
  for (const auto& [opcode, payload] : whole.messages) {
    CHECK(opcode != Opcode::kContinuation && payload.size() <= kMessageBytesMax);
    encoded += ClientFrame(opcode, payload);
  }
  const Outcome again = Read(encoded, piece_bytes);
  CHECK(again.ok && again.messages == whole.messages);
}

}  // namespace
}  // namespace quorate::http
