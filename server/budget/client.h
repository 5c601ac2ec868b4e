// Client: the key of all fair queues. They share first between flows, then between connections.
//
// Thread: a value.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

namespace quorate::server::budget {

// A user, or an IP address for calls without a user.
using Flow = std::uint64_t;
inline constexpr Flow kServerFlow = 0;  // work that belongs to no client

struct Client {
  Flow flow = kServerFlow;
  std::uint64_t connection = 0;
};

// remote_address: "10.0.0.7:41022".
inline Client MakeClient(std::string_view user, std::string_view remote_address) {
  const std::hash<std::string_view> hash;
  const std::string_view host = remote_address.substr(0, remote_address.rfind(':'));
  return {hash(user.empty() ? host : user), hash(remote_address)};
}

}  // namespace quorate::server::budget
