#include "foundation/net/hosts_file.h"

#include <arpa/inet.h>

#include <array>
#include <optional>
#include <sstream>

namespace quorate::net {
namespace {

// An IPv4 address is mapped to IPv6.
std::optional<std::array<unsigned char, sizeof(in6_addr)>> ToIpv6(const std::string& text) {
  const std::string mapped = text.find(':') == std::string::npos ? "::ffff:" + text : text;
  std::array<unsigned char, sizeof(in6_addr)> bytes{};
  if (inet_pton(AF_INET6, mapped.c_str(), bytes.data()) != 1) return std::nullopt;
  return bytes;
}

}  // namespace

std::vector<std::string> NamesInHostsFile(std::istream& hosts, const std::string& address) {
  const auto wanted = ToIpv6(address);
  if (!wanted) return {};
  std::vector<std::string> names;
  for (std::string line; std::getline(hosts, line);) {
    std::istringstream words(line.substr(0, line.find('#')));
    std::string word;
    if (!(words >> word) || ToIpv6(word) != wanted) continue;
    while (words >> word) names.push_back(word.substr(0, word.find_last_not_of('.') + 1));
  }
  return names;
}

}  // namespace quorate::net
