#include "ctl/output/text.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <utility>

#include "foundation/base/text_codec.h"
#include "foundation/base/utf8.h"

namespace quorate::ctl::output {
namespace {

constexpr std::string_view kHexDigits = "0123456789abcdef";

std::string Printf(const char* format, auto value) {
  std::array<char, 64> buffer{};
  const int length = std::snprintf(buffer.data(), buffer.size(), format, value);
  return {buffer.data(), static_cast<std::size_t>(length)};
}

unsigned Byte(char c) {
  return static_cast<unsigned char>(c);
}

// Sequence: a character of more than one byte in UTF-8.
struct Sequence {
  std::size_t length = 0;  // 0: the bytes are not such a character
  unsigned point = 0;
};

Sequence SequenceAt(std::string_view text) {
  const std::size_t length = CharacterLength(text);
  if (length < 2) return {};
  unsigned point = Byte(text[0]) & (0x7FU >> length);
  for (std::size_t i = 1; i < length; ++i) point = (point << 6U) | (Byte(text[i]) & 0x3FU);
  return {length, point};
}

// Characters that Go prints as numbers: controls, all blanks but the ordinary one, marks of
// direction and layout, private characters. Characters that Unicode has not assigned yet are
// missing here.
bool IsInvisible(unsigned point) {
  static constexpr std::array<std::pair<unsigned, unsigned>, 28> kRanges = {{
      {0x80, 0xA0},       {0xAD, 0xAD},         {0x600, 0x605},     {0x61C, 0x61C},
      {0x6DD, 0x6DD},     {0x70F, 0x70F},       {0x890, 0x891},     {0x8E2, 0x8E2},
      {0x1680, 0x1680},   {0x180E, 0x180E},     {0x2000, 0x200F},   {0x2028, 0x202F},
      {0x205F, 0x206F},   {0x3000, 0x3000},     {0xE000, 0xF8FF},   {0xFEFF, 0xFEFF},
      {0xFFF0, 0xFFFB},   {0xFFFE, 0xFFFF},     {0x110BD, 0x110BD}, {0x110CD, 0x110CD},
      {0x13430, 0x1343F}, {0x1BCA0, 0x1BCA3},   {0x1D173, 0x1D17A}, {0xE0000, 0xE00FF},
      {0xF0000, 0xFFFFF}, {0x100000, 0x10FFFF}, {0x1FFFE, 0x1FFFF}, {0x2FFFE, 0x2FFFF},
  }};
  return std::any_of(kRanges.begin(), kRanges.end(), [point](const auto& range) {
    return point >= range.first && point <= range.second;
  });
}

std::string EscapePoint(unsigned point) {
  return Printf(point < 0x10000 ? "\\u%04x" : "\\U%08x", point);
}

std::optional<char> SimpleEscape(char c) {
  switch (c) {
    case '\a':
      return 'a';
    case '\b':
      return 'b';
    case '\f':
      return 'f';
    case '\n':
      return 'n';
    case '\r':
      return 'r';
    case '\t':
      return 't';
    case '\v':
      return 'v';
    case '\\':
      return '\\';
    case '"':
      return '"';
    default:
      return std::nullopt;
  }
}

std::optional<char> SimpleUnescape(char c) {
  switch (c) {
    case 'a':
      return '\a';
    case 'b':
      return '\b';
    case 'f':
      return '\f';
    case 'n':
      return '\n';
    case 'r':
      return '\r';
    case 't':
      return '\t';
    case 'v':
      return '\v';
    case '\\':
      return '\\';
    case '"':
      return '"';
    case '\'':
      return '\'';
    default:
      return std::nullopt;
  }
}

std::optional<unsigned> HexDigit(char c) {
  if (c >= '0' && c <= '9') return static_cast<unsigned>(c - '0');
  if (c >= 'a' && c <= 'f') return static_cast<unsigned>(c - 'a' + 10);
  if (c >= 'A' && c <= 'F') return static_cast<unsigned>(c - 'A' + 10);
  return std::nullopt;
}

// Reads a number of exactly `digits` digits from the front of the text.
std::optional<unsigned> TakeNumber(std::string_view& text, std::size_t digits, unsigned base) {
  if (text.size() < digits) return std::nullopt;
  unsigned number = 0;
  for (const char c : text.substr(0, digits)) {
    const auto digit = HexDigit(c);
    if (!digit.has_value() || *digit >= base) return std::nullopt;
    number = number * base + *digit;
  }
  text.remove_prefix(digits);
  return number;
}

// Reads an escape from the front of the text (after its backslash), and appends its meaning to
// `out`.
bool TakeEscape(std::string_view& text, std::string& out) {
  if (text.empty()) return false;
  const char kind = text[0];
  if (const auto plain = SimpleUnescape(kind); plain.has_value()) {
    out += *plain;
    text.remove_prefix(1);
    return true;
  }
  const bool octal = kind >= '0' && kind <= '7';
  if (!octal) text.remove_prefix(1);
  if (octal || kind == 'x') {
    const auto byte = octal ? TakeNumber(text, 3, 8) : TakeNumber(text, 2, 16);
    if (!byte.has_value() || *byte > 0xFF) return false;
    out += static_cast<char>(*byte);
    return true;
  }
  if (kind != 'u' && kind != 'U') return false;
  const auto point = TakeNumber(text, kind == 'u' ? 4 : 8, 16);
  if (!point.has_value() || *point > 0x10FFFF || (*point >= 0xD800 && *point < 0xE000))
    return false;
  AppendUtf8(out, *point);
  return true;
}

}  // namespace

std::string Quote(std::string_view text) {
  std::string out = "\"";
  while (!text.empty()) {
    const char c = text[0];
    std::size_t used = 1;
    if (const auto escape = SimpleEscape(c); escape.has_value()) {
      out += '\\';
      out += *escape;
    } else if (c >= ' ' && c <= '~') {
      out += c;
    } else if (const Sequence sequence = SequenceAt(text); sequence.length > 0) {
      used = sequence.length;
      out += IsInvisible(sequence.point) ? EscapePoint(sequence.point)
                                         : std::string(text.substr(0, used));
    } else {
      out += "\\x";
      out += kHexDigits[Byte(c) >> 4U];
      out += kHexDigits[Byte(c) & 15U];
    }
    text.remove_prefix(used);
  }
  return out + '"';
}

std::optional<std::string> Unquote(std::string_view quoted) {
  if (quoted.size() < 2 || quoted.front() != '"' || quoted.back() != '"') return std::nullopt;
  quoted = quoted.substr(1, quoted.size() - 2);
  std::string out;
  while (!quoted.empty()) {
    const char c = quoted[0];
    if (c == '"') return std::nullopt;
    quoted.remove_prefix(1);
    if (c != '\\') {
      out += c;
    } else if (!TakeEscape(quoted, out)) {
      return std::nullopt;
    }
  }
  return out;
}

std::string FormatBytes(std::uint64_t bytes) {
  static constexpr std::array<const char*, 7> kUnits = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
  if (bytes < 10) return std::to_string(bytes) + " B";
  std::size_t unit = 0;
  double value = static_cast<double>(bytes);
  while (value >= 1000 && unit + 1 < kUnits.size()) {
    value /= 1000;
    ++unit;
  }
  value = std::floor(value * 10 + 0.5) / 10;
  return Printf(value < 10 ? "%.1f" : "%.0f", value) + " " + kUnits[unit];
}

std::string PadHex(std::uint64_t number) {
  return Printf("%16llx", static_cast<unsigned long long>(number));
}

std::string ZeroHex(std::int64_t number) {
  const auto bits = static_cast<unsigned long long>(number);
  return number < 0 ? Printf("-%015llx", 0 - bits) : Printf("%016llx", bits);
}

std::string EscapeHex(std::string_view bytes) {
  std::string out;
  for (const char c : bytes) {
    out += "\\x";
    out += kHexDigits[Byte(c) >> 4U];
    out += kHexDigits[Byte(c) & 15U];
  }
  return out;
}

}  // namespace quorate::ctl::output
