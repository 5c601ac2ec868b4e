// StringField: reads an optional field of a JSON object.
//
// Thread: any; a pure function.
#pragma once

#include <string>

namespace quorate {

// Empty if `object` is not an object, lacks the field, or has another type there.
template <typename Json>
std::string StringField(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_string() ? found->template get<std::string>() : "";
}

}  // namespace quorate
