// FlagValues: parses the text of a flag as Go's flag package does.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::server::config {

Error BadFlag(std::string text);  // kInvalidArgument

Result<bool> ParseBool(std::string_view text);  // 1 t T true TRUE True, 0 f F false FALSE False
// Numbers as in Go's source code: 1000, 1_000, 0x3e8, 0b11, 0o17 and 017 (both octal).
Result<std::uint64_t> ParseUnsigned(std::string_view text);
Result<std::int64_t> ParseSigned(std::string_view text);
// Durations as in Go: 300ms, 1m30s, 2h, 1.5s, -5s; 0 needs no unit.
Result<std::chrono::nanoseconds> ParseDuration(std::string_view text);

}  // namespace quorate::server::config
