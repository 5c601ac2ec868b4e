#include "ctl/cli/numbers.h"

#include <algorithm>
#include <charconv>
#include <limits>
#include <optional>
#include <string_view>
#include <system_error>

#include "ctl/output/text.h"
#include "foundation/base/duration.h"

namespace quorate::ctl::cli {
namespace {

enum class Failure { kSyntax, kRange };

struct Magnitude {
  std::uint64_t number = 0;
  std::optional<Failure> failure{};
};

// Removes a prefix such as "0x" and returns the base.
int TakeBase(std::string_view& text) {
  if (text.size() < 2 || text[0] != '0') return 10;
  const char letter = static_cast<char>(text[1] | 0x20);
  const int base = letter == 'x' ? 16 : letter == 'b' ? 2 : letter == 'o' ? 8 : 0;
  text.remove_prefix(base == 0 ? 1 : 2);
  return base == 0 ? 8 : base;
}

// Removes underscores; they may stand only between digits, or between the base and the first digit.
std::optional<std::string> WithoutUnderscores(std::string_view text, bool after_base) {
  std::string digits;
  bool may_follow = after_base;
  for (const char c : text) {
    if (c == '_' && !may_follow) return std::nullopt;
    may_follow = c != '_';
    if (c != '_') digits += c;
  }
  if (!text.empty() && text.back() == '_') return std::nullopt;
  return digits;
}

Magnitude Parse(std::string_view text, int base) {
  std::string digits(text);
  if (base == 0) {
    const std::size_t length = text.size();
    base = TakeBase(text);
    auto plain = WithoutUnderscores(text, text.size() < length);
    if (!plain.has_value()) return {.failure = Failure::kSyntax};
    digits = std::move(*plain);
  }
  Magnitude magnitude;
  const char* end = digits.data() + digits.size();
  const auto [stop, problem] = std::from_chars(digits.data(), end, magnitude.number, base);
  if (stop != end || problem == std::errc::invalid_argument) {
    magnitude.failure = Failure::kSyntax;
  } else if (problem != std::errc()) {
    magnitude.failure = Failure::kRange;
  }
  return magnitude;
}

Error Refusal(const char* function, const std::string& text, Failure failure) {
  return {Code::kInvalidArgument,
          std::string("strconv.") + function + ": parsing " + output::Quote(text) + ": " +
              (failure == Failure::kRange ? "value out of range" : "invalid syntax")};
}

bool IsDigit(char c) {
  return (c >= '0' && c <= '9') || c == '.';
}

// The reason why a text is not a duration, in the words of Go's time package.
std::string WhyNoDuration(const std::string& text) {
  const std::string quoted = output::Quote(text);
  std::string_view rest = text;
  if (!rest.empty() && (rest[0] == '-' || rest[0] == '+')) rest.remove_prefix(1);
  while (!rest.empty() && IsDigit(rest[0]) && rest != ".") {
    const auto unit = std::find_if_not(rest.begin(), rest.end(), IsDigit);
    const auto end = std::find_if(unit, rest.end(), IsDigit);
    const std::string name(unit, end);
    if (name.empty()) return "time: missing unit in duration " + quoted;
    if (!quorate::ParseDuration("1" + name).ok()) {
      return "time: unknown unit " + output::Quote(name) + " in duration " + quoted;
    }
    rest.remove_prefix(static_cast<std::size_t>(end - rest.begin()));
  }
  return "time: invalid duration " + quoted;
}

}  // namespace

Result<std::int64_t> ParseInt(const std::string& text, int base) {
  const bool negative = text.starts_with('-');
  const bool sign = negative || text.starts_with('+');
  const Magnitude magnitude = Parse(std::string_view(text).substr(sign ? 1 : 0), base);
  if (magnitude.failure.has_value()) return Refusal("ParseInt", text, *magnitude.failure);
  constexpr auto kMax = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
  if (magnitude.number > kMax + (negative ? 1 : 0)) {
    return Refusal("ParseInt", text, Failure::kRange);
  }
  return static_cast<std::int64_t>(negative ? 0 - magnitude.number : magnitude.number);
}

Result<std::uint64_t> ParseUint(const std::string& text, int base) {
  const Magnitude magnitude = Parse(text, base);
  if (magnitude.failure.has_value()) return Refusal("ParseUint", text, *magnitude.failure);
  return magnitude.number;
}

Result<std::chrono::nanoseconds> ParseDuration(const std::string& text) {
  const bool sign = text.starts_with('-') || text.starts_with('+');
  const auto duration = quorate::ParseDuration(std::string_view(text).substr(sign ? 1 : 0));
  if (!duration.ok()) return Error{Code::kInvalidArgument, WhyNoDuration(text)};
  return text[0] == '-' ? -*duration : *duration;
}

}  // namespace quorate::ctl::cli
