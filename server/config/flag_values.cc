#include "server/config/flag_values.h"

#include <charconv>
#include <limits>
#include <utility>

#include "foundation/base/duration.h"

namespace quorate::server::config {
namespace {

// Removes the prefix that names the base (0x, 0o, 0b or a leading 0), and returns the base.
int TakeBase(std::string_view& text) {
  if (text.size() < 2 || text[0] != '0') return 10;
  const char mark = text[1];
  if (mark == 'x' || mark == 'X' || mark == 'o' || mark == 'O' || mark == 'b' || mark == 'B') {
    text.remove_prefix(2);
    return mark == 'x' || mark == 'X' ? 16 : mark == 'o' || mark == 'O' ? 8 : 2;
  }
  text.remove_prefix(1);
  return 8;
}

// Parses digits, which may have single underscores between them.
Result<std::uint64_t> ParseMagnitude(std::string_view text, const char* what) {
  const bool marked = text.size() > 1 && text[0] == '0';
  const int base = TakeBase(text);
  std::string digits;
  bool may_separate = marked;
  for (const char c : text) {
    if (c == '_' && !may_separate) return BadFlag(std::string("expected ") + what);
    may_separate = c != '_';
    if (c != '_') digits += c;
  }
  std::uint64_t number = 0;
  const char* const end = digits.data() + digits.size();
  const auto parsed = std::from_chars(digits.data(), end, number, base);
  if (digits.empty() || !may_separate || parsed.ec != std::errc{} || parsed.ptr != end) {
    return BadFlag(std::string("expected ") + what);
  }
  return number;
}

}  // namespace

Error BadFlag(std::string text) {
  return Error{Code::kInvalidArgument, std::move(text)};
}

Result<bool> ParseBool(std::string_view text) {
  for (const char* yes : {"1", "t", "T", "true", "TRUE", "True"}) {
    if (text == yes) return true;
  }
  for (const char* no : {"0", "f", "F", "false", "FALSE", "False"}) {
    if (text == no) return false;
  }
  return BadFlag("expected true or false");
}

Result<std::uint64_t> ParseUnsigned(std::string_view text) {
  return ParseMagnitude(text, "a whole number, not negative");
}

Result<std::int64_t> ParseSigned(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  const std::uint64_t number = TRY(ParseMagnitude(text, "a whole number"));
  constexpr std::uint64_t kMost = std::numeric_limits<std::int64_t>::max();
  if (number > kMost) return BadFlag("expected a whole number below 9223372036854775808");
  return negative ? -static_cast<std::int64_t>(number) : static_cast<std::int64_t>(number);
}

Result<std::chrono::nanoseconds> ParseDuration(std::string_view text) {
  const bool negative = text.starts_with('-');
  if (negative || text.starts_with('+')) text.remove_prefix(1);
  const std::chrono::nanoseconds duration = TRY(quorate::ParseDuration(text));
  return negative ? -duration : duration;
}

}  // namespace quorate::server::config
