// KeySpaceFlags: the flags that `top` and `backup top` share.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "ctl/cli/command_line.h"
#include "proto/diagnostics.pb.h"

namespace quorate::ctl::cli {

struct KeySpaceFlags {
  static constexpr std::int64_t kLimitMax = 1000;

  std::string prefix{};
  std::int64_t limit = 10;

  std::vector<Flag> Describe() {
    return {{"prefix", &prefix, "only keys with this prefix, grouped by their next path segment"},
            {"limit", &limit, "maximum number of rows in each table (10)"}};
  }

  Result<quoratepb::KeySpaceRequest> ToRequest() const {
    if (limit < 1 || limit > kLimitMax) {
      return Error{Code::kInvalidArgument, "--limit must be from 1 to 1000"};
    }
    quoratepb::KeySpaceRequest request;
    request.set_prefix(prefix);
    request.set_limit(static_cast<std::uint32_t>(limit));
    return request;
  }
};

}  // namespace quorate::ctl::cli
