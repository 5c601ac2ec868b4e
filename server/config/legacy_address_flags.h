// LegacyAddressFlags: the address flags from before etcd 2.0, which old scripts still use.
//
//   -addr 10.0.0.7:2379         --advertise-client-urls=http://10.0.0.7:2379
//   -bind-addr 0.0.0.0:2379     --listen-client-urls=http://0.0.0.0:2379
//   -peer-addr 10.0.0.7:2380    --initial-advertise-peer-urls=http://10.0.0.7:2380
//   -peer-bind-addr ...         --listen-peer-urls=...
//
// If only the advertised address is given, the member listens on its port on every interface. A
// side with a certificate gets https:// URLs. -peers and -peers-file are refused, as by etcd 2,
// because --initial-cluster must name the member itself too.
//
// Errors: InvalidArgument with etcd 2's texts.
// Source: etcd 2.3 etcdmain/config.go and pkg/flags (behaviour, texts). etcd 3 has no such flags.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "server/config/options.h"

namespace quorate::server::config {

class LegacyAddressFlags {
 public:
  // Whether this is one of the flags; `name` has no dashes.
  static bool Knows(std::string_view name);

  // REQUIRES: Knows(name).
  Status Take(const std::string& name, std::string_view value);

  // Sets the URLs in `options`, which must have all other flags and variables already: using a
  // legacy flag together with its replacement is an error.
  Status Apply(Options& options) const;

 private:
  std::map<std::string, std::string, std::less<>> given_;  // name -> "ip:port"
};

}  // namespace quorate::server::config
