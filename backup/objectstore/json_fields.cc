#include "backup/objectstore/json_fields.h"

#include <nlohmann/json.hpp>

#include "foundation/base/json_nesting.h"
#include "foundation/base/json_text.h"

namespace quorate::backup::objectstore {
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

Result<JsonFields> JsonFields::Parse(std::string_view json) {
  TRY(CheckNesting(json));
  const Json value = ParseJson(json);
  if (!value.is_object()) return Error{Code::kInvalidArgument, "the text is not a JSON object"};
  JsonFields answer;
  Collect(value, "", answer.fields_);
  return answer;
}

std::string JsonFields::Text(const std::string& name) const {
  const auto found = fields_.find(name);
  return found == fields_.end() ? "" : found->second;
}

std::string QuoteJson(const std::string& text) {
  return DumpJson(Json(text));
}

}  // namespace quorate::backup::objectstore
