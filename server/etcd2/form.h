// Form: the fields of a query string or form body: value=a%3Dhttp%3A%2F%2Fa%3A2380&ttl=5
//
// Errors: InvalidArgument, with a message for the client.
// Thread: a value.
// Source: Go's net/url (ParseQuery) and strconv (ParseBool).
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::server::etcd2 {

class Form {
 public:
  // Adds the fields of `text`. Of several fields with one name, the first one counts.
  Status Add(std::string_view text);

  // nullptr: there is no such field.
  const std::string* Find(std::string_view name) const;
  // false when there is no such field.
  Result<bool> IsTrue(std::string_view name) const;
  // 0 when there is no such field.
  Result<std::int64_t> Number(std::string_view name) const;

 private:
  std::vector<std::pair<std::string, std::string>> fields_;
};

}  // namespace quorate::server::etcd2
