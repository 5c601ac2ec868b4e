// Instant: parses and formats the time formats of users, manifests and cloud services.
//
// Thread: any; pure functions.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::backup::objectstore {

using Instant = std::chrono::system_clock::time_point;

// Parses RFC 3339: "2026-12-24T02:30:00Z" or "2026-12-24T04:30:00.25+02:00". Truncates to
// milliseconds. Returns nullopt for any other text.
std::optional<Instant> ParseInstant(std::string_view text);
// "2026-12-24T02:30:00Z", without fractional seconds.
std::string FormatInstant(Instant time);
// "20261224T023000Z".
std::string FormatCompactInstant(Instant time);
// "Thu, 24 Dec 2026 02:30:00 GMT", as HTTP writes it.
std::string FormatHttpDate(Instant time);

}  // namespace quorate::backup::objectstore
