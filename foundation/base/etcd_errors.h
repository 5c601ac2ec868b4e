// EtcdErrors: the errors of etcd, one for each row of etcd_errors.def.
//
// errors::NoLeader() returns the Error with its code and message. errors::kNoLeader is only the
// message, for comparison with a server's response.
//
// Source: etcd api/v3rpc/rpctypes/error.go (texts), server/etcdserver/api/v3rpc/util.go (codes).
#pragma once

#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::errors {

#define QUORATE_ERROR(name, code, text)             \
  inline constexpr std::string_view k##name = text; \
  inline Error name() {                             \
    return Error{Code::code, std::string(k##name)}; \
  }
#include "foundation/base/etcd_errors.def"
#undef QUORATE_ERROR

}  // namespace quorate::errors
