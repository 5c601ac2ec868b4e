// JsonText: JSON string escaping and UTF-8 characters.
//
// Thread: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace quorate::server::gateway {

// Appends the string with its quotes, as protobuf's Go library writes it. Bytes that are not UTF-8
// become U+FFFD.
void AppendJsonText(std::string& out, std::string_view text);

// REQUIRES: a Unicode code point that is not a surrogate.
void AppendCharacter(std::string& out, std::uint32_t point);

}  // namespace quorate::server::gateway
