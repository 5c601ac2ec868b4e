// ClientTracker: records who connects to a client port that accepts both TLS and plaintext.
//
// Before TLS or plaintext is disabled, the operator must know who still uses it. GET
// /quorate/status lists the addresses of the most recent clients.
//
// Thread: any.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/mutex.h"
#include "foundation/net/connection.h"

namespace quorate::server::listeners {

class ClientTracker {
 public:
  using Time = std::chrono::system_clock::time_point;
  struct Client {
    std::string address;  // without the port; "@": a unix socket
    bool encrypted = false;
    Time last;  // the current time while it is connected
  };

  explicit ClientTracker(std::function<Time()> now) : now_(std::move(now)) {}

  // Call on the connection's loop, before it is served.
  void Note(const std::shared_ptr<net::Connection>& connection);
  // The most recent TLS and plaintext clients, at most kReportedMax of each, newest first.
  std::vector<Client> Clients();

  static constexpr std::size_t kReportedMax = 20;
  static constexpr std::size_t kAddressesMax = 1000;  // above this, the oldest is evicted

 private:
  struct Seen {
    std::vector<std::weak_ptr<net::Connection>> open;  // and some that were closed since
    std::size_t sweep_at = 16;
    Time last;
  };

  void ForgetOldest() QUORATE_REQUIRES(mutex_);

  const std::function<Time()> now_;
  Mutex mutex_;
  std::map<std::pair<bool, std::string>, Seen> seen_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::server::listeners
