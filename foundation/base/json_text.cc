#include "foundation/base/json_text.h"

#include <nlohmann/json.hpp>

namespace quorate {
namespace {

// Copying and printing a value are recursive. Kubernetes accepts 10,000 levels in an object, and a
// list of objects adds a few.
constexpr std::ptrdiff_t kJsonDepthMax = 10'100;

bool IsNestedTooDeeply(std::string_view text) {
  if (std::ssize(text) <= 2 * kJsonDepthMax) return false;
  std::ptrdiff_t depth = 0;
  bool in_string = false;
  for (std::size_t i = 0; i < text.size() && depth <= kJsonDepthMax; ++i) {
    const char c = text[i];
    if (c == '\\') ++i;
    if (c == '"') in_string = !in_string;
    if (in_string) continue;
    if (c == '[' || c == '{') ++depth;
    if (c == ']' || c == '}') --depth;
  }
  return depth > kJsonDepthMax;
}

}  // namespace

nlohmann::json ParseJson(std::string_view text) {
  if (IsNestedTooDeeply(text)) return nlohmann::json::value_t::discarded;
  return nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
}

Result<nlohmann::ordered_json> ParseOrderedJson(std::string_view text) {
  try {
    return nlohmann::ordered_json::parse(text);
  } catch (const nlohmann::json::exception& problem) {
    return Error{Code::kInvalidArgument, problem.what()};
  }
}

std::string DumpJson(const nlohmann::json& value) {
  return value.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::string DumpJson(const nlohmann::ordered_json& value, int indent) {
  return value.dump(indent, ' ', false, nlohmann::json::error_handler_t::replace);
}

}  // namespace quorate
