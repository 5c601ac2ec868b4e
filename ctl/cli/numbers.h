// Numbers: parses numbers and durations like Go, as users of etcdctl expect.
//
// Errors: kInvalidArgument, with the texts of Go's strconv and time.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "foundation/base/result.h"

namespace quorate::ctl::cli {

// base 0: a prefix of the text gives the base, as in Go's source code: 0x1f, 0b11, 0o17, 017; 1_000
// is allowed too.
Result<std::int64_t> ParseInt(const std::string& text, int base);
Result<std::uint64_t> ParseUint(const std::string& text, int base);

// Parses "5s", "1m30s", "-1.5h" or "0".
Result<std::chrono::nanoseconds> ParseDuration(const std::string& text);

}  // namespace quorate::ctl::cli
