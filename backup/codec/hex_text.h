// FromHex: the bytes that a text of hex digits stands for; ToHex in base/bytes.h is its reverse.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/bytes.h"

namespace quorate::backup::codec {

// nullopt: another character is in the text, or a digit is missing.
inline std::optional<std::string> FromHex(std::string_view text) {
  std::string bytes;
  for (; !text.empty(); text.remove_prefix(2)) {
    const auto byte = text.size() < 2 ? std::nullopt : ParseHex(text.substr(0, 2));
    if (!byte.has_value()) return std::nullopt;
    bytes += static_cast<char>(*byte);
  }
  return bytes;
}

}  // namespace quorate::backup::codec
