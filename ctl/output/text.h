// Text: prints values as Go programs do, so that output can be compared and parsed like etcdctl's.
//
// Source: Go's fmt and time packages, github.com/dustin/go-humanize (formats).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace quorate::ctl::output {

// Puts the text in double quotes, with escapes as in Go's source code (%q).
std::string Quote(std::string_view text);
// Reverses Quote; nullopt when the text is not in double quotes or has a wrong escape.
std::optional<std::string> Unquote(std::string_view quoted);

// "20 kB", "2.1 GB", "512 B": powers of 1000.
std::string FormatBytes(std::uint64_t bytes);

// %16x: lower-case hex, padded with spaces to sixteen characters.
std::string PadHex(std::uint64_t number);
// Go's %016x, which gives a negative number a sign.
std::string ZeroHex(std::int64_t number);
// Each byte as "\x6b".
std::string EscapeHex(std::string_view bytes);

}  // namespace quorate::ctl::output
