// Proxy: forwards each connection to one of several endpoints, byte for byte, so TLS passes
// through.
//
// Endpoints of the lowest priority take turns, in proportion to their weights. One that cannot be
// reached is skipped for the retry delay, unless all are, and the connection goes to the next.
//
// Ownership: borrows the loop, which must stop before the proxy is destroyed.
// Thread: its loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <vector>

#include "foundation/net/connection.h"

namespace quorate::server::tcp_proxy {

struct Backend {
  net::Endpoint endpoint;
  std::uint16_t priority = 0;
  std::uint16_t weight = 0;  // 0 counts as 1
};

class Proxy {
 public:
  // REQUIRES: !backends.empty().
  Proxy(const std::vector<Backend>& backends, std::chrono::nanoseconds retry_delay);

  void Accept(const std::shared_ptr<net::Connection>& client);

 private:
  struct Target {
    Backend backend;
    std::chrono::steady_clock::time_point skipped_until{};
    std::int64_t credit = 0;  // of smooth weighted round robin
  };

  // Null if all have been tried.
  Target* Choose(const std::vector<const Target*>& tried);
  void Connect(const std::shared_ptr<net::Connection>& client, std::vector<const Target*> tried);

  std::vector<Target> targets_;
  const std::chrono::nanoseconds retry_delay_;
};

}  // namespace quorate::server::tcp_proxy
