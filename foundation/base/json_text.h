// ParseJson, DumpJson: JSON values from and to text, without exceptions.
//
// Rooms call these instead of the library's parse() and dump(). Those throw on texts that are no
// JSON or no UTF-8, and take seconds to compile in each file that calls them.
//
// Thread: any; pure functions.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate {

// For a text that is no JSON, the value is_discarded(): it is no object, list, text or number.
nlohmann::json ParseJson(std::string_view text);

// Keeps the order of the fields. Errors: InvalidArgument, with the place of the mistake.
Result<nlohmann::ordered_json> ParseOrderedJson(std::string_view text);

// Bytes that are not UTF-8 become U+FFFD. Without `indent`, the text is one line without blanks.
std::string DumpJson(const nlohmann::json& value);
std::string DumpJson(const nlohmann::ordered_json& value, int indent = -1);

}  // namespace quorate
