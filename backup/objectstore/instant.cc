#include "backup/objectstore/instant.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdio>

namespace quorate::backup::objectstore {
namespace {

constexpr std::array<const char*, 7> kDays = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
constexpr std::array<const char*, 12> kMonths = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                                 "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};

struct Fields {
  explicit Fields(Instant time)
      : day(std::chrono::floor<std::chrono::days>(time)),
        date(day),
        clock(std::chrono::floor<std::chrono::seconds>(time - day)) {}

  std::chrono::sys_days day;
  std::chrono::year_month_day date;
  std::chrono::hh_mm_ss<std::chrono::seconds> clock;
};

// format: for year, month, day, hours, minutes and seconds.
std::string Print(Instant time, const char* format) {
  const Fields f(time);
  std::array<char, 64> text{};
  std::snprintf(text.data(), text.size(), format, static_cast<int>(f.date.year()),
                static_cast<unsigned>(f.date.month()), static_cast<unsigned>(f.date.day()),
                static_cast<int>(f.clock.hours().count()),
                static_cast<int>(f.clock.minutes().count()),
                static_cast<int>(f.clock.seconds().count()));
  return text.data();
}

// Consumes a number of exactly `digits` digits, and the character after it ('\0': none).
std::optional<int> TakeNumber(std::string_view& text, std::size_t digits, char behind) {
  int number = 0;
  const std::size_t size = digits + (behind == '\0' ? 0 : 1);
  if (text.size() < size || text.front() == '-') return std::nullopt;
  const char* const begin = text.data();
  const char* const end = begin + digits;
  const auto parsed = std::from_chars(begin, end, number);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  if (behind != '\0' && *end != behind) return std::nullopt;
  text.remove_prefix(size);
  return number;
}

// The decimals of a second, cut off after milliseconds.
std::optional<std::chrono::milliseconds> TakeFraction(std::string_view& text) {
  if (!text.starts_with('.')) return std::chrono::milliseconds(0);
  text.remove_prefix(1);
  int milliseconds = 0;
  std::size_t digits = 0;
  for (; !text.empty() && text.front() >= '0' && text.front() <= '9'; text.remove_prefix(1)) {
    if (digits++ < 3) milliseconds = milliseconds * 10 + (text.front() - '0');
  }
  if (digits == 0) return std::nullopt;
  for (; digits < 3; ++digits) milliseconds *= 10;
  return std::chrono::milliseconds(milliseconds);
}

// How far local time is ahead of UTC: "Z", "+02:00", "-05:30".
std::optional<std::chrono::minutes> TakeOffset(std::string_view text) {
  if (text == "Z" || text == "z") return std::chrono::minutes(0);
  if (text.size() != 6 || (text.front() != '+' && text.front() != '-')) return std::nullopt;
  const bool ahead = text.front() == '+';
  text.remove_prefix(1);
  const auto hours = TakeNumber(text, 2, ':');
  const auto minutes = hours ? TakeNumber(text, 2, '\0') : std::nullopt;
  if (!minutes || *hours > 23 || *minutes > 59) return std::nullopt;
  const std::chrono::minutes offset(*hours * 60 + *minutes);
  return ahead ? offset : -offset;
}

}  // namespace

std::optional<Instant> ParseInstant(std::string_view text) {
  const auto year = TakeNumber(text, 4, '-');
  const auto month = year ? TakeNumber(text, 2, '-') : std::nullopt;
  const auto day = month ? TakeNumber(text, 2, 'T') : std::nullopt;
  const auto hour = day ? TakeNumber(text, 2, ':') : std::nullopt;
  const auto minute = hour ? TakeNumber(text, 2, ':') : std::nullopt;
  const auto second = minute ? TakeNumber(text, 2, '\0') : std::nullopt;
  if (!second || *hour > 23 || *minute > 59 || *second > 60) return std::nullopt;
  const std::chrono::year_month_day date(std::chrono::year(*year),
                                         std::chrono::month(static_cast<unsigned>(*month)),
                                         std::chrono::day(static_cast<unsigned>(*day)));
  const auto fraction = TakeFraction(text);
  const auto offset = fraction ? TakeOffset(text) : std::nullopt;
  if (!offset || !date.ok()) return std::nullopt;
  // An Instant counts nanoseconds, so a distant year would wrap around to an arbitrary time.
  constexpr std::chrono::sys_days kLastDay = std::chrono::year(2200) / 1 / 1;
  const std::chrono::sys_days midnight = std::clamp(std::chrono::sys_days(date), {}, kLastDay);
  return midnight + std::chrono::hours(*hour) + std::chrono::minutes(*minute) +
         std::chrono::seconds(*second) + *fraction - *offset;
}

std::string FormatInstant(Instant time) {
  return Print(time, "%04d-%02u-%02uT%02d:%02d:%02dZ");
}

std::string FormatCompactInstant(Instant time) {
  return Print(time, "%04d%02u%02uT%02d%02d%02dZ");
}

std::string FormatHttpDate(Instant time) {
  const Fields f(time);
  std::array<char, 64> text{};
  std::snprintf(
      text.data(), text.size(), "%s, %02u %s %04d %02d:%02d:%02d GMT",
      kDays[std::chrono::weekday(f.day).c_encoding()], static_cast<unsigned>(f.date.day()),
      kMonths[static_cast<unsigned>(f.date.month()) - 1], static_cast<int>(f.date.year()),
      static_cast<int>(f.clock.hours().count()), static_cast<int>(f.clock.minutes().count()),
      static_cast<int>(f.clock.seconds().count()));
  return text.data();
}

}  // namespace quorate::backup::objectstore
