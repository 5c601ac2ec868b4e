// Endpoint: the address of a member, in the forms that users write.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::etcdclient {

struct Endpoint {
  std::string target;  // "host:port", "[::1]:port" or "unix:/path"
  bool tls = false;
  std::string host;  // without port and brackets; empty for unix sockets
  std::uint16_t port = 0;
};

// Parses an endpoint. tls_without_scheme: whether "host:port" means TLS. ":port" means this
// machine. Errors: kInvalidArgument, with the text that could not be parsed.
Result<Endpoint> ParseEndpoint(std::string_view text, bool tls_without_scheme);

}  // namespace quorate::etcdclient
