// ThisMachine: finds this machine's address, and talks to its service manager.
//
// Thread: any.
// Source: etcd pkg/netutil/routes_linux.go (the address to advertise); sd_notify(3).
#pragma once

#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::net {

// The address at which other machines reach this one: the source address of the default route, IPv4
// before IPv6. Empty when there is no default route.
std::string DefaultHost();

// Sends this process's state to the service manager that started it. "READY=1" completes the start
// of a systemd unit with Type=notify. `socket_path` is the value of NOTIFY_SOCKET; empty: there is
// no service manager to tell.
Status NotifyServiceManager(const std::string& socket_path, std::string_view state);

}  // namespace quorate::net
