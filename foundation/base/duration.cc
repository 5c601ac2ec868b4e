#include "foundation/base/duration.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>

namespace quorate {
namespace {

constexpr std::uint64_t kLongest = std::numeric_limits<std::int64_t>::max();

Error NotADuration() {
  return Error{Code::kInvalidArgument, "expected a duration such as 300ms, 10s, 1m30s or 2h"};
}

std::string_view TakeDigits(std::string_view& text) {
  const std::size_t end = std::min(text.find_first_not_of("0123456789"), text.size());
  const std::string_view digits = text.substr(0, end);
  text.remove_prefix(end);
  return digits;
}

// Removes the unit at the front of the text and returns its length in nanoseconds; 0: there is no
// unit. "ms" must be tried before "m".
std::uint64_t TakeUnit(std::string_view& text) {
  static constexpr std::array<std::pair<std::string_view, std::uint64_t>, 8> kUnits = {
      {{"ms", 1'000'000},
       {"us", 1'000},
       {"\xc2\xb5s", 1'000},  // with the micro sign, and with the Greek letter mu
       {"\xce\xbcs", 1'000},
       {"ns", 1},
       {"h", 3'600'000'000'000},
       {"m", 60'000'000'000},
       {"s", 1'000'000'000}}};
  for (const auto& [name, length] : kUnits) {
    if (!text.starts_with(name)) continue;
    text.remove_prefix(name.size());
    return length;
  }
  return 0;
}

// Combines integer and fraction: "12" and "5" with the unit 1000 give 12500. Returns nullopt above
// kLongest.
std::optional<std::uint64_t> Multiply(std::string_view whole, std::string_view fraction,
                                      std::uint64_t unit) {
  std::uint64_t number = 0;
  for (const char c : whole) {
    const auto digit = static_cast<std::uint64_t>(c - '0');
    if (number > (kLongest / unit - digit) / 10) return std::nullopt;
    number = number * 10 + digit;
  }
  // Goes from the last digit to the first, so that each division by ten truncates only fractions of
  // a nanosecond. The fraction stays below one unit.
  std::uint64_t part = 0;
  for (auto digit = fraction.rbegin(); digit != fraction.rend(); ++digit) {
    part = (part + static_cast<std::uint64_t>(*digit - '0') * unit) / 10;
  }
  return number * unit + part;
}

// "1.5" for 1500 of 1000.
std::string Fraction(std::uint64_t count, std::uint64_t unit) {
  std::string text = std::to_string(count / unit);
  std::uint64_t rest = count % unit;
  if (rest == 0) return text;
  text += '.';
  for (std::uint64_t place = unit / 10; rest != 0; place /= 10) {
    text += static_cast<char>('0' + rest / place);
    rest %= place;
  }
  return text;
}

std::string FormatMagnitude(std::uint64_t count) {
  if (count == 0) return "0s";
  if (count < 1000) return std::to_string(count) + "ns";
  if (count < 1000'000) return Fraction(count, 1000) + "µs";
  if (count < 1000'000'000) return Fraction(count, 1000'000) + "ms";
  constexpr std::uint64_t kMinute = 60'000'000'000;
  const std::uint64_t minutes = count / kMinute;
  std::string seconds = Fraction(count % kMinute, 1000'000'000) + "s";
  if (minutes == 0) return seconds;
  if (minutes < 60) return std::to_string(minutes) + "m" + seconds;
  return std::to_string(minutes / 60) + "h" + std::to_string(minutes % 60) + "m" + seconds;
}

}  // namespace

Result<std::chrono::nanoseconds> ParseDuration(std::string_view text) {
  if (text == "0") return std::chrono::nanoseconds(0);
  if (text.empty()) return NotADuration();
  std::uint64_t total = 0;
  while (!text.empty()) {
    const std::string_view whole = TakeDigits(text);
    std::string_view fraction;
    if (text.starts_with('.')) {
      text.remove_prefix(1);
      fraction = TakeDigits(text);
    }
    const std::uint64_t unit = TakeUnit(text);
    if ((whole.empty() && fraction.empty()) || unit == 0) return NotADuration();
    const auto part = Multiply(whole, fraction, unit);
    if (!part.has_value() || *part > kLongest - total) {
      return Error{Code::kInvalidArgument, "the duration is too long (292 years at most)"};
    }
    total += *part;
  }
  return std::chrono::nanoseconds(static_cast<std::int64_t>(total));
}

std::string FormatDuration(std::chrono::nanoseconds duration) {
  const auto count = static_cast<std::uint64_t>(duration.count());
  // Convert to unsigned first: the most negative duration has no positive counterpart in 64 bits.
  return duration.count() < 0 ? "-" + FormatMagnitude(0 - count) : FormatMagnitude(count);
}

}  // namespace quorate
