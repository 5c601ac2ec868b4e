// ParseJson, DumpJson: parse and serialize JSON without exceptions.
//
// Use these instead of nlohmann's parse() and dump(), which throw on invalid JSON or UTF-8 and add
// seconds of compile time to every file that calls them.
//
// Thread: any; pure functions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate {

// For invalid JSON, the result is_discarded(): it is not an object, array, string or number.
nlohmann::json ParseJson(std::string_view text);

// Keeps the order of the fields. Errors: InvalidArgument, with the position of the error.
Result<nlohmann::ordered_json> ParseOrderedJson(std::string_view text);

// Bytes that are not UTF-8 become U+FFFD. Without `indent`, the output is one line without spaces.
std::string DumpJson(const nlohmann::json& value);
std::string DumpJson(const nlohmann::ordered_json& value, int indent = -1);

}  // namespace quorate
