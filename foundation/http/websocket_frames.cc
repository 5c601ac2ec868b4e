#include "foundation/http/websocket_frames.h"

#include <utility>

namespace quorate::http {
namespace {

constexpr unsigned kFinalBit = 0x80;
constexpr unsigned kReservedBits = 0x70;
constexpr unsigned kMaskedBit = 0x80;
constexpr unsigned kLengthIn2Bytes = 126;
constexpr unsigned kLengthIn8Bytes = 127;
constexpr std::size_t kMaskBytes = 4;

bool IsControl(Opcode opcode) {
  return opcode >= Opcode::kClose;
}

Error ProtocolError(const std::string& reason) {
  return {Code::kInvalidArgument, "websocket: " + reason};
}

}  // namespace

void WebSocketReader::Add(std::string_view bytes) {
  input_.erase(0, std::exchange(consumed_, 0));
  input_ += bytes;
}

Result<std::optional<WebSocketReader::Frame>> WebSocketReader::NextFrame() {
  const std::string_view bytes = std::string_view(input_).substr(consumed_);
  if (bytes.size() < 2) return std::optional<Frame>();
  const unsigned first = static_cast<unsigned char>(bytes[0]);
  const unsigned second = static_cast<unsigned char>(bytes[1]);
  Frame frame{(first & kFinalBit) != 0, static_cast<Opcode>(first & 0x0fU), ""};
  if ((first & kReservedBits) != 0 || (first & 7U) > 2) return ProtocolError("unknown frame type");
  if ((second & kMaskedBit) == 0) return ProtocolError("a client must mask its frames");
  std::uint64_t length = second & ~kMaskedBit;
  if (IsControl(frame.opcode) && (!frame.is_final || length >= kLengthIn2Bytes)) {
    return ProtocolError("a control frame is fragmented or too long");
  }
  const std::size_t mask_at = length == kLengthIn8Bytes ? 10 : length == kLengthIn2Bytes ? 4 : 2;
  if (bytes.size() < mask_at + kMaskBytes) return std::optional<Frame>();
  if (mask_at > 2) length = 0;
  for (std::size_t i = 2; i < mask_at; ++i) {
    length = length << 8U | static_cast<unsigned char>(bytes[i]);
  }
  if (!IsControl(frame.opcode) && length > bytes_max_ - (partial_ ? partial_->payload.size() : 0)) {
    return Error{Code::kResourceExhausted, "websocket: message too large"};
  }
  if (bytes.size() - mask_at - kMaskBytes < length) return std::optional<Frame>();
  frame.payload = bytes.substr(mask_at + kMaskBytes, length);
  for (std::size_t i = 0; i < frame.payload.size(); ++i) {
    frame.payload[i] = static_cast<char>(frame.payload[i] ^ bytes[mask_at + i % kMaskBytes]);
  }
  consumed_ += mask_at + kMaskBytes + length;
  return std::optional(std::move(frame));
}

Result<std::optional<WebSocketMessage>> WebSocketReader::Next() {
  for (;;) {
    std::optional<Frame> frame = TRY(NextFrame());
    if (!frame) return std::optional<WebSocketMessage>();
    if (IsControl(frame->opcode)) {
      return std::optional(WebSocketMessage{frame->opcode, std::move(frame->payload)});
    }
    if ((frame->opcode == Opcode::kContinuation) != partial_.has_value()) {
      return ProtocolError("the fragments of a message are out of order");
    }
    if (!partial_) partial_ = WebSocketMessage{frame->opcode, ""};
    partial_->payload += frame->payload;
    if (frame->is_final) return std::exchange(partial_, std::nullopt);
  }
}

std::string EncodeFrame(Opcode opcode, std::string_view payload, bool is_final) {
  std::string frame(1,
                    static_cast<char>((is_final ? kFinalBit : 0U) | static_cast<unsigned>(opcode)));
  const std::uint64_t size = payload.size();
  const unsigned length_bytes = size < kLengthIn2Bytes ? 0 : size <= UINT16_MAX ? 2 : 8;
  frame += static_cast<char>(length_bytes == 0   ? size
                             : length_bytes == 2 ? kLengthIn2Bytes
                                                 : kLengthIn8Bytes);
  for (unsigned i = length_bytes; i-- > 0;) frame += static_cast<char>(size >> (8U * i));
  return frame += payload;
}

}  // namespace quorate::http
