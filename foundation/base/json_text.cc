#include "foundation/base/json_text.h"

#include <nlohmann/json.hpp>

#include "foundation/base/json_nesting.h"

namespace quorate {
namespace {

// Copying and printing a value are recursive. Kubernetes accepts 10,000 levels in an object, and a
// list of objects adds a few.
constexpr int kJsonDepthMax = 10'100;

bool IsNestedTooDeeply(std::string_view text) {
  return std::ssize(text) / 2 > kJsonDepthMax && !CheckNesting(text, kJsonDepthMax).ok();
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
