// HostsFile: reverse lookup in the format of /etc/hosts.
//
// glibc stops at the first line with the address. Go's resolver, and so etcd, reads all of them.
//
// Thread: any.
#pragma once

#include <istream>
#include <string>
#include <vector>

namespace quorate::net {

// The names on all lines with this IP address, however it is spelled there, without a final dot.
std::vector<std::string> NamesInHostsFile(std::istream& hosts, const std::string& address);

}  // namespace quorate::net
