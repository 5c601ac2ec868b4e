// Http2: builds the frames of HTTP/2 and the messages of gRPC, so that a target gets past the
// framing.
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::fuzz::http2 {

inline constexpr std::string_view kPreface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

inline constexpr std::uint8_t kData = 0;
inline constexpr std::uint8_t kHeaders = 1;
inline constexpr std::uint8_t kSettings = 4;

inline constexpr std::uint8_t kEndStream = 1;
inline constexpr std::uint8_t kEndHeaders = 4;

inline std::string Frame(std::uint8_t type, std::uint8_t flags, std::uint64_t stream,
                         std::string_view payload) {
  std::string frame;
  for (int shift = 16; shift >= 0; shift -= 8) frame += static_cast<char>(payload.size() >> shift);
  frame += static_cast<char>(type);
  frame += static_cast<char>(flags);
  for (int shift = 24; shift >= 0; shift -= 8) frame += static_cast<char>(stream >> shift);
  return frame.append(payload);
}

// An HPACK literal. Both texts are cut to what a length of one byte can announce.
inline std::string Header(std::string_view name, std::string_view value) {
  std::string field(1, '\0');
  for (const std::string_view text : {name.substr(0, 126), value.substr(0, 126)}) {
    field += static_cast<char>(text.size());
    field += text;
  }
  return field;
}

inline std::string GrpcMessage(std::string_view bytes, bool compressed = false) {
  std::string message(1, compressed ? '\1' : '\0');
  for (int shift = 24; shift >= 0; shift -= 8) message += static_cast<char>(bytes.size() >> shift);
  return message.append(bytes);
}

}  // namespace quorate::fuzz::http2
