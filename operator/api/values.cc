#include "operator/api/values.h"

#include <array>
#include <cctype>
#include <charconv>
#include <cmath>
#include <cstdlib>
#include <limits>

#include "foundation/base/duration.h"

namespace quorate::op::api {
namespace {

using Days = std::chrono::sys_days;

struct Suffix {
  std::string_view text;
  long double factor;
};

constexpr std::array kSuffixes = {
    Suffix{"Ki", 1024.0L},
    Suffix{"Mi", 1048576.0L},
    Suffix{"Gi", 1073741824.0L},
    Suffix{"Ti", 1099511627776.0L},
    Suffix{"Pi", 1125899906842624.0L},
    Suffix{"Ei", 1152921504606846976.0L},
    Suffix{"m", 1e-3L},
    Suffix{"", 1.0L},
    Suffix{"k", 1e3L},
    Suffix{"M", 1e6L},
    Suffix{"G", 1e9L},
    Suffix{"T", 1e12L},
    Suffix{"P", 1e15L},
    Suffix{"E", 1e18L},
};

bool IsDigit(char c) {
  return std::isdigit(static_cast<unsigned char>(c)) != 0;
}

// The factor that a suffix stands for: "Ki", "m", "", or an exponent as in "129e6"; nullopt: there
// is no such suffix.
std::optional<long double> FactorOf(std::string_view suffix) {
  for (const Suffix& known : kSuffixes) {
    if (known.text == suffix) return known.factor;
  }
  if (suffix.empty() || (suffix.front() != 'e' && suffix.front() != 'E')) return std::nullopt;
  suffix.remove_prefix(1);
  if (suffix.starts_with('+') && !suffix.starts_with("+-")) suffix.remove_prefix(1);
  int exponent = 0;
  const char* end = suffix.data() + suffix.size();
  const auto parsed = std::from_chars(suffix.data(), end, exponent);
  if (parsed.ec != std::errc() || parsed.ptr != end || std::abs(exponent) > 30) return std::nullopt;
  return std::pow(10.0L, static_cast<long double>(exponent));
}

// Reads a fixed number of digits and removes them from the front.
std::optional<int> TakeDigits(std::string_view& text, std::size_t count) {
  if (text.size() < count) return std::nullopt;
  int number = 0;
  for (std::size_t i = 0; i < count; ++i) {
    if (!IsDigit(text[i])) return std::nullopt;
    number = number * 10 + (text[i] - '0');
  }
  text.remove_prefix(count);
  return number;
}

bool TakeChar(std::string_view& text, char c) {
  if (text.empty() || text.front() != c) return false;
  text.remove_prefix(1);
  return true;
}

std::optional<std::chrono::seconds> TakeOffset(std::string_view& text) {
  if (TakeChar(text, 'Z') || TakeChar(text, 'z')) return std::chrono::seconds(0);
  const bool minus = !text.empty() && text.front() == '-';
  if (!minus && (text.empty() || text.front() != '+')) return std::nullopt;
  text.remove_prefix(1);
  const auto hours = TakeDigits(text, 2);
  if (!hours || !TakeChar(text, ':')) return std::nullopt;
  const auto minutes = TakeDigits(text, 2);
  if (!minutes) return std::nullopt;
  const std::chrono::seconds offset = std::chrono::hours(*hours) + std::chrono::minutes(*minutes);
  return minus ? -offset : offset;
}

std::string TwoDigits(long number) {
  std::string text = std::to_string(number);
  return text.size() < 2 ? "0" + text : text;
}

}  // namespace

std::optional<Amount> Quantity::Value() const {
  std::size_t end = 0;
  bool digits = false;
  bool point = false;
  long double number = 0;
  long double place = 1;
  for (; end < text.size(); ++end) {
    if (text[end] == '.' && !point) {
      point = true;
    } else if (IsDigit(text[end])) {
      digits = true;
      if (point) place /= 10;
      number = point ? number + place * static_cast<long double>(text[end] - '0')
                     : number * 10 + static_cast<long double>(text[end] - '0');
    } else {
      break;
    }
  }
  const auto factor = FactorOf(std::string_view(text).substr(end));
  if (!digits || !factor) return std::nullopt;
  const long double value = number * *factor;
  if (value > static_cast<long double>(std::numeric_limits<std::int64_t>::max() / 2)) {
    return std::nullopt;
  }
  // A long double has 64 bits for the number, so above this value it has no bits left for
  // thousandths.
  if (value >= 1e15L) return Amount{static_cast<std::int64_t>(std::ceil(value)), 0};
  const auto thousandths = static_cast<std::int64_t>(std::ceil(value * 1000 - 1e-6L));
  return Amount{thousandths / 1000, thousandths % 1000};
}

std::optional<std::int64_t> Quantity::Units() const {
  const auto value = Value();
  if (!value) return std::nullopt;
  return value->units + (value->thousandths > 0 ? 1 : 0);
}

bool IsSameAmount(const Quantity& a, const Quantity& b) {
  const auto value = a.Value();
  return value ? value == b.Value() : a == b;
}

std::string CanonicalText(const Quantity& quantity) {
  const auto value = quantity.Value();
  if (!value) return quantity.text;
  if (value->thousandths != 0) {
    return std::to_string(value->units * 1000 + value->thousandths) + "m";
  }
  constexpr std::array<std::string_view, 7> kBinary = {"", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"};
  constexpr std::array<std::string_view, 7> kDecimal = {"", "k", "M", "G", "T", "P", "E"};
  const bool binary = value->units % 1024 == 0;
  const std::int64_t step = binary ? 1024 : 1000;
  std::int64_t number = value->units;
  std::size_t suffix = 0;
  while (number != 0 && number % step == 0 && suffix + 1 < kBinary.size()) {
    number /= step;
    ++suffix;
  }
  return std::to_string(number) + std::string(binary ? kBinary[suffix] : kDecimal[suffix]);
}

std::string FormatTime(Time time) {
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  std::string year = std::to_string(static_cast<int>(date.year()));
  year.insert(0, year.size() < 4 ? 4 - year.size() : 0, '0');
  return year + "-" + TwoDigits(static_cast<unsigned>(date.month())) + "-" +
         TwoDigits(static_cast<unsigned>(date.day())) + "T" + TwoDigits(clock.hours().count()) +
         ":" + TwoDigits(clock.minutes().count()) + ":" + TwoDigits(clock.seconds().count()) + "Z";
}

std::string FormatPreciseTime(PreciseTime time) {
  const Time whole = std::chrono::floor<std::chrono::seconds>(time);
  std::string text = FormatTime(whole);
  if (time == whole) return text;
  std::string fraction = std::to_string((time - whole + std::chrono::seconds(1)).count());
  fraction.front() = '.';
  fraction.erase(fraction.find_last_not_of('0') + 1);
  return text.insert(text.size() - 1, fraction);
}

std::optional<Time> ParseTime(std::string_view text) {
  const auto time = ParsePreciseTime(text);
  if (!time) return std::nullopt;
  return std::chrono::floor<std::chrono::seconds>(*time);
}

std::optional<PreciseTime> ParsePreciseTime(std::string_view text) {
  const auto year = TakeDigits(text, 4);
  if (!year || !TakeChar(text, '-')) return std::nullopt;
  const auto month = TakeDigits(text, 2);
  if (!month || !TakeChar(text, '-')) return std::nullopt;
  const auto day = TakeDigits(text, 2);
  if (!day || (!TakeChar(text, 'T') && !TakeChar(text, 't'))) return std::nullopt;
  const auto hour = TakeDigits(text, 2);
  if (!hour || !TakeChar(text, ':')) return std::nullopt;
  const auto minute = TakeDigits(text, 2);
  if (!minute || !TakeChar(text, ':')) return std::nullopt;
  const auto second = TakeDigits(text, 2);
  if (!second) return std::nullopt;
  std::chrono::microseconds fraction{0};
  if (TakeChar(text, '.')) {
    for (std::chrono::microseconds unit{100'000}; !text.empty() && IsDigit(text.front());
         unit /= 10) {
      fraction += unit * (text.front() - '0');
      text.remove_prefix(1);
    }
  }
  const auto offset = TakeOffset(text);
  if (!offset || !text.empty()) return std::nullopt;
  const std::chrono::year_month_day date(std::chrono::year(*year),
                                         std::chrono::month(static_cast<unsigned>(*month)),
                                         std::chrono::day(static_cast<unsigned>(*day)));
  if (!date.ok() || *hour > 23 || *minute > 59 || *second > 60) return std::nullopt;
  return Days(date) + std::chrono::hours(*hour) + std::chrono::minutes(*minute) +
         std::chrono::seconds(*second) + fraction - *offset;
}

std::string FormatDuration(Duration duration) {
  if (duration < Duration(0)) return "-" + FormatDuration(-duration);
  std::int64_t rest = duration.count();
  std::string text;
  const auto take = [&](std::int64_t unit, std::string_view name) {
    if (rest < unit) return;
    text += std::to_string(rest / unit);
    text += name;
    rest %= unit;
  };
  take(3600'000, "h");
  take(60'000, "m");
  take(1'000, "s");
  take(1, "ms");
  return text.empty() ? "0s" : text;
}

std::optional<Duration> ParseDuration(std::string_view text) {
  const auto duration = quorate::ParseDuration(text);
  if (!duration.ok()) return std::nullopt;
  return std::chrono::floor<Duration>(*duration);
}

}  // namespace quorate::op::api
