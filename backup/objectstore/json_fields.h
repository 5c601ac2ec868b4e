// JsonFields: reads single fields of a JSON answer.
//
// Thread: any; a value.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::backup::objectstore {

// JsonFields: the texts, numbers and booleans of a document under dotted names, such as
// "error.message" and "items.0.name".
class JsonFields {
 public:
  // Errors: kInvalidArgument for a text that is no JSON object.
  static Result<JsonFields> Parse(std::string_view json);

  // Empty: there is no such field.
  std::string Text(const std::string& name) const;

 private:
  std::map<std::string, std::string> fields_;
};

// The text as JSON writes it, with its quotes.
std::string QuoteJson(const std::string& text);

}  // namespace quorate::backup::objectstore
