// Resolver: looks up names on threads of its own, so that a slow name server never blocks a loop.
//
// Ownership: its threads are not joined, because a lookup cannot be interrupted; they use only the
//   shared queue.
// Thread: any. `done` runs on a resolver thread, or at once if the text is an address. It should
//   only post to a loop.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::net {

// RawAddress: a socket address in the kernel's format.
struct RawAddress {
  int family = 0;
  std::string bytes;  // sockaddr

  bool operator==(const RawAddress&) const = default;
};

class Resolver {
 public:
  Resolver();
  ~Resolver();
  Resolver(const Resolver&) = delete;
  Resolver& operator=(const Resolver&) = delete;

  // Errors: NotFound `lookup HOST: no such host`.
  void Resolve(const std::string& host, std::uint16_t port,
               std::function<void(Result<std::vector<RawAddress>>)> done);
  // Finds the names of an address by reverse lookup. A pod has one for each of its services.
  void Reverse(const std::string& address, std::function<void(std::vector<std::string>)> done);

  // Does the same as Resolve, but blocks.
  static Result<std::vector<RawAddress>> ResolveNow(const std::string& host, std::uint16_t port,
                                                    bool passive);

 private:
  struct State;
  void Enqueue(std::function<void()> work);
  std::shared_ptr<State> state_;
};

// Whether the text is an IPv4 or IPv6 address, without brackets, port or zone.
bool IsAddress(const std::string& host);
// Whether the text means 0.0.0.0 or ::, however it is written.
bool IsUnspecifiedAddress(const std::string& host);
// "10.0.0.7:41022", "[::1]:2379"; "@" for a unix socket.
std::string AddressText(const RawAddress& address);
// The same without port and brackets.
std::string AddressHost(const RawAddress& address);
// The text of strerror, with a small first letter as in Go.
std::string ErrnoText(int number);

}  // namespace quorate::net
