#include "backup/objectstore/instant.h"

#include <algorithm>
#include <array>

#include "foundation/base/rfc3339.h"

namespace quorate::backup::objectstore {

std::optional<Instant> ParseInstant(std::string_view text) {
  const auto time = ParseRfc3339(text);
  if (!time) return std::nullopt;
  // An Instant counts nanoseconds, so a distant year would wrap around to an arbitrary time.
  constexpr UtcTime kLast = std::chrono::sys_days(std::chrono::year(2200) / 1 / 1);
  return std::chrono::floor<std::chrono::milliseconds>(std::clamp(*time, UtcTime(), kLast));
}

std::string FormatInstant(Instant time) {
  return FormatRfc3339(std::chrono::floor<std::chrono::seconds>(time));
}

std::string FormatCompactInstant(Instant time) {
  std::string text = FormatInstant(time);
  std::erase_if(text, [](char c) { return c == '-' || c == ':'; });
  return text;
}

std::string FormatHttpDate(Instant time) {
  constexpr std::array kDays = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  constexpr std::array kMonths = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                  "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const auto month = static_cast<unsigned>(std::chrono::year_month_day(day).month());
  const std::string text = FormatInstant(time);
  return std::string(kDays[std::chrono::weekday(day).c_encoding()]) + ", " + text.substr(8, 2) +
         " " + kMonths[month - 1] + " " + text.substr(0, 4) + " " + text.substr(11, 8) + " GMT";
}

}  // namespace quorate::backup::objectstore
