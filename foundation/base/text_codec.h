// TextCodec: UTF-8 encoding and percent-encoding.
//
// Thread: any; pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace quorate {

// Appends a character, given by its Unicode number.
void AppendUtf8(std::string& out, std::uint32_t point);

// Writes every byte as %XX, except letters, digits, "-._~" and those in `kept`.
std::string PercentEncode(std::string_view text, std::string_view kept = "");
// A "%" without two hexadecimal digits stays as it is.
std::string PercentDecode(std::string_view text);

}  // namespace quorate
