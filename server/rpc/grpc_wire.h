// GrpcWire: gRPC's small formats over HTTP/2: timeouts, percent-encoding, message prefixes.
//
// Thread: pure functions.
// Source: grpc PROTOCOL-HTTP2.md.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::server::rpc {

inline constexpr std::size_t kPrefixBytes = 5;  // compressed flag, then length, big-endian

// Parses "5S" or "100m": 1 to 8 digits and a unit of H M S m u n. nullopt: malformed. Anything
// longer than 10 years counts as 10 years.
std::optional<std::chrono::nanoseconds> ParseTimeout(std::string_view text);

// Writes "%" and all bytes outside printable ASCII as %XX.
std::string PercentEncode(std::string_view text);

std::array<char, kPrefixBytes> MakePrefix(std::size_t message_bytes);

// How long the message behind this prefix is. REQUIRES: at least kPrefixBytes.
inline std::uint32_t LengthAt(std::string_view prefix) {
  const auto byte = [prefix](std::size_t i) {
    return static_cast<std::uint32_t>(static_cast<unsigned char>(prefix[i]));
  };
  return byte(1) << 24U | byte(2) << 16U | byte(3) << 8U | byte(4);
}

}  // namespace quorate::server::rpc
