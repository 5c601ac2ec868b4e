#include "tests/support/network.h"

#include <gtest/gtest.h>
#include <sched.h>
#include <sys/socket.h>
#include <sys/time.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdlib>
#include <cstring>
#include <thread>

#include "tests/support/user_namespace.h"

namespace quorate::test {

bool EnterOwnNetwork() {
  // NOLINTNEXTLINE(bugprone-command-processor): the command is a constant
  return unshare(CLONE_NEWNET) == 0 && std::system("ip link set lo up") == 0;
}

void InOwnNetwork(const std::function<void()>& body) {
  bool entered = false;
  std::thread inside([&] {
    entered = EnterOwnNetwork();
    if (entered) body();
  });
  inside.join();
  if (!entered) RerunInUserNamespace("set up a network namespace with ip(8)");
}

void AddDefaultRoute(const std::string& address) {
  const std::string commands =
      "ip link add eth0 type veth peer name eth1 && ip addr add " + address +
      "/24 dev eth0 && ip link set eth1 up && ip link set eth0 up && ip route add default dev eth0";
  // NOLINTNEXTLINE(bugprone-command-processor): the address comes from the test
  ASSERT_EQ(std::system(commands.c_str()), 0);
}

DatagramSocket::DatagramSocket(const std::string& path)
    : descriptor_(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)) {
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  std::memcpy(address.sun_path, path.data(), std::min(path.size(), sizeof address.sun_path - 1));
  if (path.front() == '@') address.sun_path[0] = '\0';
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + path.size());
  EXPECT_EQ(bind(descriptor_, reinterpret_cast<const sockaddr*>(&address), size), 0)
      << path << ": " << std::strerror(errno);
  const timeval patience{10, 0};
  setsockopt(descriptor_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
}

DatagramSocket::~DatagramSocket() {
  close(descriptor_);
}

std::string DatagramSocket::Receive() const {
  std::array<char, 256> buffer{};
  const ssize_t size = recv(descriptor_, buffer.data(), buffer.size(), 0);
  return size <= 0 ? "" : std::string(buffer.data(), static_cast<std::size_t>(size));
}

}  // namespace quorate::test
