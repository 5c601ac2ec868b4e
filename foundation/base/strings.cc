#include "foundation/base/strings.h"

#include <algorithm>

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

}  // namespace quorate::strings
