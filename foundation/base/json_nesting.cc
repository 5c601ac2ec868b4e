#include "foundation/base/json_nesting.h"

#include <cstddef>
#include <string>

namespace quorate {

Status CheckNesting(std::string_view json, int depth_max) {
  int depth = 0;
  bool quoted = false;
  for (std::size_t i = 0; i < json.size(); ++i) {
    const char c = json[i];
    if (quoted && c == '\\') {
      ++i;
    } else if (c == '"') {
      quoted = !quoted;
    } else if (!quoted && (c == '{' || c == '[')) {
      if (++depth > depth_max) {
        return Error{Code::kInvalidArgument,
                     "json: nested deeper than " + std::to_string(depth_max) + " levels"};
      }
    } else if (!quoted && (c == '}' || c == ']')) {
      --depth;
    }
  }
  return {};
}

}  // namespace quorate
