#include "server/listeners/client_tracker.h"

#include <algorithm>

namespace quorate::server::listeners {
namespace {

// "10.0.0.7" of "10.0.0.7:41022", "::1" of "[::1]:2379".
std::string WithoutPort(const std::string& address) {
  std::string host = address.substr(0, address.rfind(':'));
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  return host;
}

// A connection object lives as long as its connection is open.
void Sweep(std::vector<std::weak_ptr<net::Connection>>& open) {
  std::erase_if(open, [](const auto& connection) { return connection.expired(); });
}

}  // namespace

void ClientTracker::Note(const std::shared_ptr<net::Connection>& connection) {
  const Time now = now_();
  MutexLock lock(mutex_);
  if (seen_.size() >= kAddressesMax) ForgetOldest();
  Seen& seen = seen_[{connection->tls().has_value(), WithoutPort(connection->remote_address())}];
  seen.last = now;
  seen.open.push_back(connection);
  if (seen.open.size() < seen.sweep_at) return;
  Sweep(seen.open);
  seen.sweep_at = std::max<std::size_t>(16, 2 * seen.open.size());  // amortizes the sweep
}

std::vector<ClientTracker::Client> ClientTracker::Clients() {
  const Time now = now_();
  std::vector<Client> clients;
  {
    MutexLock lock(mutex_);
    for (auto& [key, seen] : seen_) {
      // A connection that closed since the last check counts as connected until now.
      if (!seen.open.empty()) seen.last = now;
      Sweep(seen.open);
      clients.push_back({key.second, key.first, seen.last});
    }
  }
  std::ranges::stable_sort(clients, std::greater<>(), &Client::last);
  std::size_t reported[2] = {0, 0};
  std::erase_if(clients, [&reported](const Client& client) {
    return ++reported[client.encrypted ? 1 : 0] > kReportedMax;
  });
  return clients;
}

void ClientTracker::ForgetOldest() {
  seen_.erase(
      std::ranges::min_element(seen_, {}, [](const auto& entry) { return entry.second.last; }));
}

}  // namespace quorate::server::listeners
