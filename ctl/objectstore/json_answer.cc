#include "objectstore/json_answer.h"

#include <nlohmann/json.hpp>

#include "base/json_nesting.h"
#include "base/json_text.h"

namespace quorate::objectstore {
namespace {

using Json = nlohmann::json;

void Collect(const Json& value, const std::string& name, std::map<std::string, std::string>& out) {
  if (value.is_structured()) {
    const std::string prefix = name.empty() ? "" : name + ".";
    // The items of a list have their numbers as keys.
    for (const auto& [key, inner] : value.items()) Collect(inner, prefix + key, out);
  } else if (value.is_string()) {
    out[name] = value.get_ref<const std::string&>();
  } else if (!value.is_null()) {
    out[name] = DumpJson(value);
  }
}

}  // namespace

Result<JsonAnswer> JsonAnswer::Parse(std::string_view json) {
  TRY(CheckNesting(json));
  const Json value = ParseJson(json);
  if (!value.is_object()) return Error{Code::kInvalidArgument, "the text is no JSON object"};
  JsonAnswer answer;
  Collect(value, "", answer.fields_);
  return answer;
}

std::string JsonAnswer::Text(const std::string& name) const {
  const auto found = fields_.find(name);
  return found == fields_.end() ? "" : found->second;
}

std::string JsonText(const std::string& text) {
  return DumpJson(Json(text));
}

}  // namespace quorate::objectstore
