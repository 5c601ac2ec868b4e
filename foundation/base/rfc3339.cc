#include "foundation/base/rfc3339.h"

#include <algorithm>
#include <array>
#include <cstdio>

namespace quorate {
namespace {

// A "0" in the layout stands for any digit.
bool HasLayout(std::string_view text, std::string_view layout) {
  return std::ranges::equal(text, layout, [](char c, char wanted) {
    return wanted == '0' ? c >= '0' && c <= '9' : c == wanted || (c == 't' && wanted == 'T');
  });
}

int TwoDigitsAt(std::string_view text, std::size_t at) {
  return (text[at] - '0') * 10 + (text[at + 1] - '0');
}

std::optional<std::chrono::minutes> ParseUtcOffset(std::string_view text) {
  if (text == "Z" || text == "z") return std::chrono::minutes(0);
  if (!HasLayout(text, "+00:00") && !HasLayout(text, "-00:00")) return std::nullopt;
  if (TwoDigitsAt(text, 1) > 23 || TwoDigitsAt(text, 4) > 59) return std::nullopt;
  const std::chrono::minutes offset(TwoDigitsAt(text, 1) * 60 + TwoDigitsAt(text, 4));
  return text.front() == '+' ? offset : -offset;
}

}  // namespace

std::optional<UtcTime> ParseRfc3339(std::string_view text) {
  constexpr std::string_view kLayout = "0000-00-00T00:00:00";
  if (!HasLayout(text.substr(0, kLayout.size()), kLayout)) return std::nullopt;
  const auto date = std::chrono::year(TwoDigitsAt(text, 0) * 100 + TwoDigitsAt(text, 2)) /
                    TwoDigitsAt(text, 5) / TwoDigitsAt(text, 8);
  const int hour = TwoDigitsAt(text, 11);
  const int minute = TwoDigitsAt(text, 14);
  const int second = TwoDigitsAt(text, 17);
  if (!date.ok() || hour > 23 || minute > 59 || second > 60) return std::nullopt;
  UtcTime time =
      std::chrono::sys_days(date) + std::chrono::seconds((hour * 60 + minute) * 60 + second);
  text.remove_prefix(kLayout.size());
  if (HasLayout(text.substr(0, 2), ".0")) {
    text.remove_prefix(1);
    for (std::chrono::microseconds unit(100'000); HasLayout(text.substr(0, 1), "0"); unit /= 10) {
      time += unit * (text.front() - '0');
      text.remove_prefix(1);
    }
  }
  const auto offset = ParseUtcOffset(text);
  if (!offset) return std::nullopt;
  return time - *offset;
}

std::string FormatRfc3339(UtcTime time, int decimals) {
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(time - day);
  std::array<char, 80> text{};
  const int size = std::snprintf(
      text.data(), text.size(), "%04d-%02u-%02uT%02d:%02d:%02d.%06d", static_cast<int>(date.year()),
      static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
      static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
      static_cast<int>(clock.seconds().count()), static_cast<int>(clock.subseconds().count()));
  const int kept = size - (decimals == 0 ? 7 : 6 - decimals);
  return std::string(text.data(), static_cast<std::size_t>(kept)) + "Z";
}

}  // namespace quorate
