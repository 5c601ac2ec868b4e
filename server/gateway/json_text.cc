#include "server/gateway/json_text.h"

#include "foundation/base/text_codec.h"
#include "foundation/base/utf8.h"

namespace quorate::server::gateway {
namespace {

constexpr std::string_view kShortEscaped = "\"\\\b\f\n\r\t";
constexpr std::string_view kShortEscapes = "\"\\bfnrt";
constexpr std::string_view kHexDigits = "0123456789abcdef";

bool NeedsNoEscape(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x20 && byte < 0x80 && c != '"' && c != '\\';
}

}  // namespace

void AppendJsonText(std::string& out, std::string_view text) {
  out += '"';
  while (!text.empty()) {
    std::size_t length = 0;
    while (length < text.size() && NeedsNoEscape(text[length])) ++length;
    if (length == 0) {
      length = 1;
      const auto byte = static_cast<unsigned char>(text[0]);
      if (const auto at = kShortEscaped.find(text[0]); at != std::string_view::npos) {
        out += '\\';
        out += kShortEscapes[at];
      } else if (byte < 0x20) {
        out += "\\u00";
        out += kHexDigits[byte >> 4U];
        out += kHexDigits[byte & 15U];
      } else if (const std::size_t character = CharacterLength(text); character != 0) {
        out += text.substr(0, character);
        length = character;
      } else {
        out += "\uFFFD";
      }
    } else {
      out += text.substr(0, length);
    }
    text.remove_prefix(length);
  }
  out += '"';
}

void AppendCharacter(std::string& out, std::uint32_t point) {
  AppendUtf8(out, point);
}

}  // namespace quorate::server::gateway
