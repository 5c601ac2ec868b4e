// ReplaceAll: replaces every occurrence of a substring.
//
//   ReplaceAll("get {key} --as={key}", "{key}", "2027")   "get 2027 --as=2027"
#pragma once

#include <string>
#include <string_view>

namespace quorate {

// The inserted text is not searched again. REQUIRES: `what` is not empty.
inline std::string ReplaceAll(std::string text, std::string_view what, std::string_view with) {
  for (std::size_t at = text.find(what); at != std::string::npos;
       at = text.find(what, at + with.size())) {
    text.replace(at, what.size(), with);
  }
  return text;
}

}  // namespace quorate
