// JsonFields: reads individual fields of a JSON document.
//
// Thread: any; a value.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::backup::objectstore {

// JsonFields: the strings, numbers and booleans of a document under dotted names, such as
// "error.message" and "items.0.name".
class JsonFields {
 public:
  // Errors: kInvalidArgument if the text is not a JSON object.
  static Result<JsonFields> Parse(std::string_view json);

  // Empty: there is no such field.
  std::string Text(const std::string& name) const;

 private:
  std::map<std::string, std::string> fields_;
};

// Returns the text as a quoted JSON string.
std::string QuoteJson(const std::string& text);

}  // namespace quorate::backup::objectstore
