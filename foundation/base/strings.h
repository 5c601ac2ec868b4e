// Strings: splitting, joining, trimming and letter case. Only ASCII has a meaning here, whatever
// the locale.
//
// Thread: any.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace quorate::strings {

inline constexpr std::string_view kWhitespace = " \t\n\v\f\r";

// Keeps empty parts, as Go's strings.Split does: "" has one part, and "a,,b" has three.
std::vector<std::string> Split(std::string_view text, char separator);

template <typename Parts>
std::string Join(const Parts& parts, std::string_view separator) {
  std::string text;
  std::string_view before;
  for (const auto& part : parts) {
    text.append(before).append(part);
    before = separator;
  }
  return text;
}

// Removes these characters from both ends. The result points into `text`.
std::string_view Trim(std::string_view text, std::string_view characters = kWhitespace);

std::string ToLower(std::string_view text);
std::string ToUpper(std::string_view text);

bool IsUtf8(std::string_view text);
// Makes bytes safe for a terminal, a label or a message. UTF-8 text stays as it is; control
// characters, backslashes and other bytes become \xNN.
std::string Printable(std::string_view bytes);

}  // namespace quorate::strings
