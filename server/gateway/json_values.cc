#include "server/gateway/json_values.h"

#include <utility>

namespace quorate::server::gateway {

Result<std::optional<std::string>> JsonValues::Next() {
  scanned_ += scanner_.Scan(std::string_view(input_).substr(scanned_));
  if (ended_ && scanner_.begun()) scanner_.End();
  if (scanner_.outcome() == JsonScanner::Outcome::kWrong) {
    return Error{Code::kInvalidArgument, scanner_.error()};
  }
  if (scanned_ > bytes_max_) {
    return Error{Code::kResourceExhausted, "http: request body too large"};
  }
  if (scanner_.outcome() == JsonScanner::Outcome::kUnfinished) return std::optional<std::string>();
  const std::size_t begin = input_.find_first_not_of(" \t\r\n");
  std::string value = input_.substr(begin, scanned_ - begin);
  input_.erase(0, std::exchange(scanned_, 0));
  scanner_ = JsonScanner();
  return std::optional<std::string>(std::move(value));
}

}  // namespace quorate::server::gateway
