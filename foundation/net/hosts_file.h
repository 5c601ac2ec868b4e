// HostsFile: lookups in the format of /etc/hosts, where Go's resolver finds more than glibc.
//
// glibc stops at the first line with an address, and tells "a.b." from "a.b". Go's resolver, and so
// etcd, reads all lines and ignores the final dot of a name with several labels.
//
// Thread: any.
#pragma once

#include <istream>
#include <string>
#include <vector>

namespace quorate::net {

// The names on all lines with this IP address, however it is spelled there, without a final dot.
std::vector<std::string> NamesInHostsFile(std::istream& hosts, const std::string& address);
// The IP addresses of all lines with this name, in any letter case.
std::vector<std::string> AddressesInHostsFile(std::istream& hosts, const std::string& name);

}  // namespace quorate::net
