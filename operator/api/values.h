// Quantity, Time, Duration, RawObject: the small values of objects.
//
// A Quantity keeps its text ("8Gi", "250m"), because an object must be written back as the user
// wrote it. So == compares the texts, and IsSameAmount() compares the amounts. Times are whole
// seconds, as in metav1.Time; durations are written as in Go ("1h30m", "100ms").
//
// Errors: the parsers return nullopt; the caller adds the name of the field.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::op::api {

using Time = std::chrono::sys_seconds;
using PreciseTime = std::chrono::sys_time<std::chrono::microseconds>;  // of a restore point
using Duration = std::chrono::milliseconds;

// An amount to the thousandth, rounded up. Kubernetes does not distinguish smaller parts in a pod's
// resources.
struct Amount {
  std::int64_t units = 0;
  std::int64_t thousandths = 0;  // 0..999

  auto operator<=>(const Amount&) const = default;
};

struct Quantity {
  std::string text;  // "": absent

  bool empty() const { return text.empty(); }
  // nullopt when the text is no quantity or too large.
  std::optional<Amount> Value() const;
  // The number of whole units (bytes, cores), rounded up; nullopt as above.
  std::optional<std::int64_t> Units() const;
  bool operator==(const Quantity&) const = default;
};

// Whether two texts name the same amount, as "0.5" and "500m", or "8Gi" and "8192Mi". Texts that
// are no quantities must be equal.
bool IsSameAmount(const Quantity& a, const Quantity& b);

// A piece of a Kubernetes object that passes through as its writer wrote it.
struct RawObject {
  std::string json;  // as ToJson writes it, with sorted keys; "": absent

  bool operator==(const RawObject&) const = default;
};

// One text for all ways to write an amount, in the usual form: "500m", "2", "256Mi", "1G". A text
// that is no quantity is returned unchanged.
std::string CanonicalText(const Quantity& quantity);

// 2026-11-21T07:30:00Z. Reading also takes fractions (cut off) and offsets.
std::string FormatTime(Time time);
std::optional<Time> ParseTime(std::string_view text);
// The same with the fraction of a second, if there is one: 2026-11-21T07:30:00.334Z.
std::string FormatPreciseTime(PreciseTime time);
std::optional<PreciseTime> ParsePreciseTime(std::string_view text);

// Go's form: h, m, s and ms in this order; "0s" for zero. Reading accepts all of Go's units from ns
// up, and cuts off parts below 1 ms.
std::string FormatDuration(Duration duration);
std::optional<Duration> ParseDuration(std::string_view text);

}  // namespace quorate::op::api
