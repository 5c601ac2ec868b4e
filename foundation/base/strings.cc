#include "foundation/base/strings.h"

#include <algorithm>

#include "foundation/base/utf8.h"

namespace quorate::strings {
namespace {

// Maps the 26 letters that begin at `from` to those that begin at `to`.
std::string MapLetters(std::string_view text, char from, char to) {
  std::string mapped(text);
  for (char& c : mapped) {
    if (c >= from && c < from + 26) c = static_cast<char>(c - from + to);
  }
  return mapped;
}

}  // namespace

std::vector<std::string> Split(std::string_view text, char separator) {
  std::vector<std::string> parts;
  while (true) {
    const std::size_t at = text.find(separator);
    parts.emplace_back(text.substr(0, at));
    if (at == std::string_view::npos) return parts;
    text.remove_prefix(at + 1);
  }
}

std::string_view Trim(std::string_view text, std::string_view characters) {
  text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
  return text.substr(0, text.find_last_not_of(characters) + 1);
}

std::string ToLower(std::string_view text) {
  return MapLetters(text, 'A', 'a');
}

std::string ToUpper(std::string_view text) {
  return MapLetters(text, 'a', 'A');
}

bool IsUtf8(std::string_view text) {
  while (!text.empty()) {
    const std::size_t size = CharacterLength(text);
    if (size == 0) return false;
    text.remove_prefix(size);
  }
  return true;
}

std::string Printable(std::string_view bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  while (!bytes.empty()) {
    const auto first = static_cast<unsigned char>(bytes.front());
    std::size_t size = CharacterLength(bytes);
    const bool is_c1 = size == 2 && first == 0xC2 && static_cast<unsigned char>(bytes[1]) < 0xA0;
    if (size == 0 || is_c1 || first < 0x20 || first == 0x7F || first == '\\') {
      text += {'\\', 'x', kDigits[first >> 4U], kDigits[first & 15U]};
      size = 1;
    } else {
      text += bytes.substr(0, size);
    }
    bytes.remove_prefix(size);
  }
  return text;
}

}  // namespace quorate::strings
