// Endpoint: an address to listen on or to connect to, as written in etcd's URLs.
//
//   http://10.0.0.1:2379   https://member-0.cluster.svc:2380   https://[::1]:2379
//   unix://localhost:27890   unixs://...
//
// The path of a unix endpoint is everything after "unix://", relative to the working directory
// unless it begins with "/". Host names stay names and are looked up for every connection, because
// a member may get a new address.
//
// Errors: InvalidArgument with etcd's texts.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::net {

struct Endpoint {
  std::string host;        // name or address, without brackets; "" listens on every interface
  std::uint16_t port = 0;  // 0 when listening: the system chooses
  std::string unix_path;   // not empty: a unix socket; host and port are unused
  bool tls = false;

  bool operator==(const Endpoint&) const = default;
  bool is_unix() const { return !unix_path.empty(); }
};

// Parses "http[s]://host:port" or "unix[s]://path". A path after host:port is an error: `URL must
// not contain a path: %s`.
Result<Endpoint> ParseUrl(std::string_view url);
// Parses "host:port", "[v6]:port" or ":port".
Result<Endpoint> ParseHostPort(std::string_view text);

std::string ToUrl(const Endpoint& endpoint);
// "host:port" with brackets around an IPv6 address, or the path of the unix socket; for the Host
// header.
std::string ToHostPort(const Endpoint& endpoint);

}  // namespace quorate::net
