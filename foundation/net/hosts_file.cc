#include "foundation/net/hosts_file.h"

#include <arpa/inet.h>

#include <array>
#include <optional>
#include <sstream>

#include "foundation/base/strings.h"

namespace quorate::net {
namespace {

// An IPv4 address is mapped to IPv6.
std::optional<std::array<unsigned char, sizeof(in6_addr)>> ToIpv6(const std::string& text) {
  const std::string mapped = text.find(':') == std::string::npos ? "::ffff:" + text : text;
  std::array<unsigned char, sizeof(in6_addr)> bytes{};
  if (inet_pton(AF_INET6, mapped.c_str(), bytes.data()) != 1) return std::nullopt;
  return bytes;
}

std::string WithoutFinalDot(const std::string& name) {
  return name.substr(0, name.find_last_not_of('.') + 1);
}

// "a.b" and "a.b." are the same name, but "a" and "a." are not.
std::string LookupKey(const std::string& name) {
  const bool needs_dot = name.find('.') != std::string::npos && !name.ends_with('.');
  return strings::ToLower(name) + (needs_dot ? "." : "");
}

struct Entry {
  std::string address;
  std::string name;
};

// Returns one entry for each name on a line that starts with an IP address.
std::vector<Entry> ReadEntries(std::istream& hosts) {
  std::vector<Entry> entries;
  for (std::string line; std::getline(hosts, line);) {
    std::istringstream words(line.substr(0, line.find('#')));
    std::string address;
    if (!(words >> address) || !ToIpv6(address)) continue;
    for (std::string name; words >> name;) entries.push_back({address, name});
  }
  return entries;
}

}  // namespace

std::vector<std::string> NamesInHostsFile(std::istream& hosts, const std::string& address) {
  const auto wanted = ToIpv6(address);
  std::vector<std::string> names;
  for (const Entry& entry : ReadEntries(hosts)) {
    if (ToIpv6(entry.address) == wanted) names.push_back(WithoutFinalDot(entry.name));
  }
  return names;
}

std::vector<std::string> AddressesInHostsFile(std::istream& hosts, const std::string& name) {
  const std::string wanted = LookupKey(name);
  std::vector<std::string> addresses;
  for (const Entry& entry : ReadEntries(hosts)) {
    if (LookupKey(entry.name) == wanted) addresses.push_back(entry.address);
  }
  return addresses;
}

}  // namespace quorate::net
