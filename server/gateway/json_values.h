// JsonValues: splits a request body into JSON values.
//
//   JsonValues values(1 << 20);
//   values.Add(R"({"ID":"1"} {"I)");
//   values.Next();  // {"ID":"1"}
//   values.Next();  // nullopt: the next value is not complete
//
// The values need no separator. As in etcd, anything after the last value that is read is ignored.
//
// Errors: InvalidArgument with the text of Go's JSON decoder; ResourceExhausted when a value is
//   longer than the limit. Do not continue after an error.
// Thread: a value.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "server/gateway/json_scanner.h"

namespace quorate::server::gateway {

class JsonValues {
 public:
  explicit JsonValues(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  void Add(std::string_view bytes) { input_.append(bytes); }
  void End() { ended_ = true; }
  bool ended() const { return ended_; }

  // The next value, without white space around it. nullopt: there is none, or none yet.
  Result<std::optional<std::string>> Next();

 private:
  const std::size_t bytes_max_;
  std::string input_;        // the bytes after the last value that was returned
  std::size_t scanned_ = 0;  // bytes of input_
  JsonScanner scanner_;
  bool ended_ = false;
};

}  // namespace quorate::server::gateway
