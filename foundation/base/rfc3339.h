// Rfc3339: parses and formats times such as 2026-12-24T02:30:00Z.
//
// Thread: any; pure functions.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

// Unlike the system clock's nanoseconds, which end in 2262, it holds every four-digit year.
using UtcTime = std::chrono::sys_time<std::chrono::microseconds>;

// Also takes offsets, and fractions, which it truncates. Returns nullopt for any other text.
std::optional<UtcTime> ParseRfc3339(std::string_view text);

// In UTC, truncated to exactly this many decimals (0 to 6).
std::string FormatRfc3339(UtcTime time, int decimals = 0);

}  // namespace quorate
