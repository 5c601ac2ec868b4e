// ArchiveTime: the wall-clock time of a change in milliseconds, and its RFC 3339 form.
//
// Thread: values.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::backup::snapshot {

using ArchiveTime = std::chrono::sys_time<std::chrono::milliseconds>;

// No time that is read from a store is later, so each fits into the system clock's nanoseconds.
inline constexpr ArchiveTime kArchiveTimeMax =
    std::chrono::sys_days(std::chrono::year(2200) / 1 / 1);

// "2026-12-24T02:24:35.120Z"; without the decimals if they are zero.
std::string ToText(ArchiveTime time);
// Errors: kInvalidArgument, with an example.
Result<ArchiveTime> ParseArchiveTime(std::string_view text);

}  // namespace quorate::backup::snapshot
