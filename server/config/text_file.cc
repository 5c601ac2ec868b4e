#include "server/config/text_file.h"

#include <algorithm>
#include <array>
#include <cstdint>

#include "foundation/base/text_codec.h"
#include "foundation/base/utf8.h"

namespace quorate::server::config {
namespace {

std::string HexByte(char byte) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  const auto value = static_cast<unsigned char>(byte);
  return {'0', 'x', kDigits[value >> 4U], kDigits[value & 15U]};
}

// Only in Windows' code pages are the bytes 0x80 to 0x9f letters and quotation marks.
std::string GuessEncoding(std::string_view text) {
  const bool windows = std::any_of(text.begin(), text.end(), [](char c) {
    const auto byte = static_cast<unsigned char>(c);
    return byte >= 0x80 && byte < 0xa0;
  });
  return windows ? "a Windows code page such as windows-1252"
                 : "ISO 8859-1 or a Windows code page such as windows-1252";
}

// Width: how the file's characters are stored.
struct Width {
  std::size_t bytes = 1;  // of one unit: 1 is UTF-8, 2 UTF-16, 4 UTF-32
  bool big_endian = false;
  std::size_t mark = 0;  // bytes of the byte-order mark
};

// Recognises the encoding by its byte-order mark, or by the zero bytes that Latin letters have in
// UTF-16 and UTF-32.
Width WidthOf(std::string_view bytes) {
  using std::string_view_literals::operator""sv;
  if (bytes.starts_with("\xef\xbb\xbf"sv)) return {1, false, 3};
  if (bytes.starts_with("\xff\xfe\0\0"sv)) return {4, false, 4};
  if (bytes.starts_with("\0\0\xfe\xff"sv)) return {4, true, 4};
  if (bytes.starts_with("\xff\xfe"sv)) return {2, false, 2};
  if (bytes.starts_with("\xfe\xff"sv)) return {2, true, 2};
  if (bytes.size() < 2) return {};
  if (bytes.starts_with("\0\0\0"sv)) return {4, true, 0};
  if (bytes[0] == '\0' && bytes[1] != '\0') return {2, true, 0};
  if (bytes[0] != '\0' && bytes.substr(1).starts_with("\0\0\0"sv)) return {4, false, 0};
  if (bytes[0] != '\0' && bytes[1] == '\0') return {2, false, 0};
  return {};
}

std::string FromWide(std::string_view bytes, Width width) {
  std::string out;
  const auto unit = [&](std::size_t at) {
    std::uint32_t value = 0;
    for (std::size_t i = 0; i < width.bytes; ++i) {
      const std::size_t place = width.big_endian ? width.bytes - 1 - i : i;
      value |= static_cast<std::uint32_t>(static_cast<unsigned char>(bytes[at + i])) << (8 * place);
    }
    return value;
  };
  constexpr std::uint32_t kReplacement = 0xfffd;
  for (std::size_t at = 0; at + width.bytes <= bytes.size(); at += width.bytes) {
    std::uint32_t point = unit(at);
    if (width.bytes == 2 && point >= 0xd800 && point < 0xdc00 && at + 4 <= bytes.size()) {
      const std::uint32_t low = unit(at + 2);
      if (low >= 0xdc00 && low < 0xe000) {
        point = 0x10000 + ((point - 0xd800) << 10U) + (low - 0xdc00);
        at += 2;
      }
    }
    const bool character = point < 0xd800 || (point >= 0xe000 && point < 0x110000);
    AppendUtf8(out, character ? point : kReplacement);
  }
  return out;
}

std::string WithUnixLineEnds(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '\r') {
      out += text[i];
      continue;
    }
    out += '\n';
    if (i + 1 < text.size() && text[i + 1] == '\n') ++i;
  }
  return out;
}

}  // namespace

std::string EncodingErrorOf(std::string_view value) {
  for (std::size_t at = 0; at < value.size();) {
    const std::size_t size = CharacterLength(value.substr(at));
    if (size == 0) {
      return "byte " + HexByte(value[at]) + " is not UTF-8; the text seems to be in " +
             GuessEncoding(value) + ": write it in UTF-8";
    }
    at += size;
  }
  return "";
}

TextFile ReadText(std::string_view bytes) {
  const Width width = WidthOf(bytes);
  bytes.remove_prefix(width.mark);
  TextFile file;
  file.text = WithUnixLineEnds(width.bytes == 1 ? std::string(bytes) : FromWide(bytes, width));
  std::size_t line = 1;
  std::string_view rest = file.text;
  while (!rest.empty() && file.fault.empty()) {
    const std::string_view here = rest.substr(0, rest.find('\n'));
    const auto control = std::find_if(here.begin(), here.end(), [](char c) {
      return (static_cast<unsigned char>(c) < 0x20 && c != '\t') || c == 0x7f;
    });
    if (const std::string fault = EncodingErrorOf(here); !fault.empty()) {
      file.fault = "line " + std::to_string(line) + ": " + fault;
    } else if (control != here.end()) {
      file.fault = "line " + std::to_string(line) + ": control character " + HexByte(*control) +
                   " is not allowed in YAML; remove it";
    }
    rest.remove_prefix(std::min(rest.size(), here.size() + 1));
    ++line;
  }
  return file;
}

}  // namespace quorate::server::config
