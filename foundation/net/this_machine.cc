#include "foundation/net/this_machine.h"

#include <linux/netlink.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <functional>

#include "foundation/net/resolver.h"

namespace quorate::net {
namespace {

// Called for each message of the kernel's response.
using OnMessage = std::function<void(const nlmsghdr& message)>;

struct Socket {
  explicit Socket(int opened) : number(opened) {}
  ~Socket() {
    if (number >= 0) close(number);
  }
  Socket(const Socket&) = delete;
  Socket& operator=(const Socket&) = delete;
  const int number;
};

// Asks the kernel for all its routes or addresses. Returns false when there is no complete answer.
bool Dump(std::uint16_t type, unsigned char family, const OnMessage& on_message) {
  const Socket netlink(socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  if (netlink.number < 0) return false;
  struct {
    nlmsghdr header;
    rtgenmsg body;
  } request{};
  request.header.nlmsg_len = sizeof request;
  request.header.nlmsg_type = type;
  request.header.nlmsg_flags = NLM_F_DUMP | NLM_F_REQUEST;
  request.body.rtgen_family = family;
  if (send(netlink.number, &request, sizeof request, 0) != sizeof request) return false;
  alignas(nlmsghdr) std::array<char, 65536> buffer{};
  for (;;) {
    const ssize_t size = recv(netlink.number, buffer.data(), buffer.size(), 0);
    if (size <= 0) return false;
    auto left = static_cast<unsigned>(size);
    for (auto* message = reinterpret_cast<nlmsghdr*>(buffer.data()); NLMSG_OK(message, left);
         message = NLMSG_NEXT(message, left)) {
      if (message->nlmsg_type == NLMSG_DONE) return true;
      if (message->nlmsg_type == NLMSG_ERROR) return false;
      on_message(*message);
    }
  }
}

// Finds an attribute of a message that begins with a Body; returns "" when the message does not
// have it.
template <typename Body>
std::string Attribute(const nlmsghdr& message, std::uint16_t wanted) {
  const char* at = reinterpret_cast<const char*>(&message) + NLMSG_SPACE(sizeof(Body));
  const char* const end = reinterpret_cast<const char*>(&message) + message.nlmsg_len;
  while (at + sizeof(rtattr) <= end) {
    rtattr attribute{};
    std::memcpy(&attribute, at, sizeof attribute);
    if (attribute.rta_len < sizeof attribute || at + attribute.rta_len > end) break;
    if (attribute.rta_type == wanted) {
      return {at + RTA_LENGTH(0), attribute.rta_len - RTA_LENGTH(0)};
    }
    at += RTA_ALIGN(attribute.rta_len);
  }
  return {};
}

template <typename Body>
Body BodyOf(const nlmsghdr& message) {
  Body body{};
  std::memcpy(&body, reinterpret_cast<const char*>(&message) + NLMSG_HDRLEN, sizeof body);
  return body;
}

std::string AddressOf(unsigned char family, const std::string& bytes) {
  RawAddress address{family, {}};
  if (family == AF_INET && bytes.size() == sizeof(in_addr)) {
    sockaddr_in v4{};
    std::memcpy(&v4.sin_addr, bytes.data(), bytes.size());
    address.bytes.assign(reinterpret_cast<const char*>(&v4), sizeof v4);
  } else if (family == AF_INET6 && bytes.size() == sizeof(in6_addr)) {
    sockaddr_in6 v6{};
    std::memcpy(&v6.sin6_addr, bytes.data(), bytes.size());
    address.bytes.assign(reinterpret_cast<const char*>(&v6), sizeof v6);
  } else {
    return {};
  }
  return AddressHost(address);
}

std::string HostOfFamily(unsigned char family) {
  // If there are several default routes, the last one counts, as in etcd. So a Quorate member and
  // an etcd with the same flags advertise the same address and compute the same ids.
  std::string source;
  std::string interface;
  const bool answered = Dump(RTM_GETROUTE, family, [&](const nlmsghdr& message) {
    const auto route = BodyOf<rtmsg>(message);
    if (message.nlmsg_type != RTM_NEWROUTE || route.rtm_family != family) return;
    if (route.rtm_dst_len != 0 || route.rtm_table != RT_TABLE_MAIN) return;
    source = Attribute<rtmsg>(message, RTA_PREFSRC);
    interface = Attribute<rtmsg>(message, RTA_OIF);
  });
  if (!answered || interface.size() != sizeof(std::uint32_t)) return {};
  if (!source.empty()) return AddressOf(family, source);
  std::uint32_t index = 0;
  std::memcpy(&index, interface.data(), sizeof index);
  Dump(RTM_GETADDR, family, [&](const nlmsghdr& message) {
    const auto address = BodyOf<ifaddrmsg>(message);
    if (message.nlmsg_type != RTM_NEWADDR || address.ifa_index != index) return;
    if (source.empty()) source = Attribute<ifaddrmsg>(message, IFA_ADDRESS);
  });
  return AddressOf(family, source);
}

}  // namespace

std::string DefaultHost() {
  const std::string v4 = HostOfFamily(AF_INET);
  return v4.empty() ? HostOfFamily(AF_INET6) : v4;
}

Status NotifyServiceManager(const std::string& socket_path, std::string_view state) {
  if (socket_path.empty()) return {};
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  if (socket_path.size() >= sizeof address.sun_path) {
    return Error{Code::kInvalidArgument, "NOTIFY_SOCKET is too long: " + socket_path};
  }
  std::memcpy(address.sun_path, socket_path.data(), socket_path.size());
  // Marks a name in Linux's abstract namespace.
  if (socket_path.front() == '@') address.sun_path[0] = '\0';
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + socket_path.size());
  const Socket notify(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (notify.number >= 0 && sendto(notify.number, state.data(), state.size(), MSG_NOSIGNAL,
                                   reinterpret_cast<const sockaddr*>(&address),
                                   size) == static_cast<ssize_t>(state.size())) {
    return {};
  }
  return Error{Code::kUnavailable,
               "notify the service manager at " + socket_path + ": " + ErrnoText(errno)};
}

}  // namespace quorate::net
