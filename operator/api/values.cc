#include "operator/api/values.h"

#include <array>
#include <cmath>

#include "foundation/base/duration.h"
#include "foundation/base/quantity.h"
#include "foundation/base/rfc3339.h"

namespace quorate::op::api {

std::optional<Amount> Quantity::Value() const {
  const auto parsed = ParseQuantity(text);
  if (!parsed) return std::nullopt;
  const long double value = *parsed;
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
  return FormatRfc3339(time);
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
  return ParseRfc3339(text);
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
