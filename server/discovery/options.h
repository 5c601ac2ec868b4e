// Options: the flags by which a new member finds the others without --initial-cluster.
#pragma once

#include <chrono>
#include <string>
#include <vector>

namespace quorate::server::discovery {

struct Options {
  // DNS: --discovery-srv and --discovery-srv-name.
  std::string domain;
  std::string service_name;  // after "etcd-server-"; empty: none

  // Keys of another cluster: --discovery-token, --discovery-endpoints and related flags.
  std::string token;
  std::vector<std::string> endpoints;
  std::chrono::nanoseconds dial_timeout = std::chrono::seconds(2);     // > 0
  std::chrono::nanoseconds request_timeout = std::chrono::seconds(5);  // > 0
  bool insecure_transport = true;  // endpoints without a scheme are plain text
  bool insecure_skip_verify = false;
  std::string cert_file;
  std::string key_file;
  std::string trusted_ca_file;
  std::string user;  // may be NAME:PASSWORD
  std::string password;

  // The discovery service of etcd 2: --discovery and --discovery-proxy.
  std::string url;
  std::string proxy;
  bool fall_back_to_proxy = false;  // --discovery-fallback=proxy, which is refused

  // Whether the members register somewhere to find each other, so that a start has to wait.
  bool registers() const { return !url.empty() || !endpoints.empty(); }
  bool enabled() const { return registers() || !domain.empty(); }
};

}  // namespace quorate::server::discovery
