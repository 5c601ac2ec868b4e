// TextFile: reads a text file in any encoding that an editor is likely to write.
//
// UTF-8 with or without a byte-order mark, UTF-16 and UTF-32 in both byte orders, and the line ends
// of Unix, Windows and old Macs all become UTF-8 with '\n'. Bytes that etcd refuses stay unchanged
// in `text`, and `fault` describes them. They do not prevent the start of a member that was once
// started with such a file.
#pragma once

#include <string>
#include <string_view>

namespace quorate::server::config {

struct TextFile {
  std::string text;
  // Describes the first problem and what to do: `line 2: byte 0xfc is not UTF-8; ...`. Empty: there
  // is none.
  std::string fault;
};

TextFile ReadText(std::string_view bytes);

// Makes the same check for a single value: returns "" or `byte 0xfc is not UTF-8; ...`.
std::string EncodingErrorOf(std::string_view value);

}  // namespace quorate::server::config
