// Duration: reads and prints durations as Go's time package does, such as "1m30s".
//
// etcd's flags, Kubernetes fields and etcdctl's output use this format. A number may have a
// fraction, and any order and repetition of units is allowed: "1.5h", "300ms", "5µs", "1m1m".
//
// Source: Go's time.ParseDuration and time.Duration.String.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate {

// Units are ns, us or µs, ms, s, m and h; only "0" needs none. Fractions of a nanosecond are
// truncated. No sign is accepted: a caller that allows negative durations strips it first.
// Errors: kInvalidArgument, also for more than 292 years.
Result<std::chrono::nanoseconds> ParseDuration(std::string_view text);

// "3.926744ms", "5s", "1m2.5s", "2h0m0s", "-1.5s"; "0s" for zero.
std::string FormatDuration(std::chrono::nanoseconds duration);

}  // namespace quorate
