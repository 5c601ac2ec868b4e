// Network: a private network namespace for a test, with only a loopback interface.
//
// A test that listens on all interfaces or on a default port is isolated there. Without
// privileges it runs in a user namespace, or is skipped if those are not allowed.
#pragma once

#include <functional>
#include <string>

namespace quorate::test {

// Runs the test's body in a thread with its own network; threads and processes that it starts share
// it.
void InOwnNetwork(const std::function<void()>& body);

// Moves the calling thread, and what it starts from now on, into a new network. False: not allowed.
bool EnterOwnNetwork();

// Gives this network an interface with this IPv4 address, and the default route through it.
// REQUIRES: EnterOwnNetwork().
void AddDefaultRoute(const std::string& address);

// A bound datagram socket, as a service manager has one. '@': an abstract name.
class DatagramSocket {
 public:
  explicit DatagramSocket(const std::string& path);
  ~DatagramSocket();
  DatagramSocket(const DatagramSocket&) = delete;
  DatagramSocket& operator=(const DatagramSocket&) = delete;

  // The next message; empty when none comes within 10 s.
  std::string Receive() const;

 private:
  int descriptor_;
};

}  // namespace quorate::test
