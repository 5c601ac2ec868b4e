#include "foundation/net/hosts_file.h"

#include <gtest/gtest.h>

#include <sstream>

namespace quorate::net {
namespace {

// Regression: a peer's wildcard certificate was refused if the matching name was on a later line.
TEST(HostsFileTest, FindsTheNamesOnEveryLineOfAnAddress) {
  using Names = std::vector<std::string>;
  const auto names_of = [](const std::string& address) {
    std::istringstream hosts(
        "10.0.0.1 a alias # comment\n"
        "#10.0.0.1 retired\n\n"
        "10.0.0.10 other\n"
        " 10.0.0.1\ta.etcd.example.\r\n"
        "FD00:0::1 six");
    return NamesInHostsFile(hosts, address);
  };
  EXPECT_EQ(names_of("10.0.0.1"), (Names{"a", "alias", "a.etcd.example"}));
  EXPECT_EQ(names_of("fd00::1"), Names{"six"});
  EXPECT_EQ(names_of("10.0.0.2"), Names{});
}

TEST(HostsFileTest, FindsTheAddressesOfANameWithOrWithoutAFinalDot) {
  using Addresses = std::vector<std::string>;
  const auto addresses_of = [](const std::string& name) {
    std::istringstream hosts(
        "10.0.0.1 alias a.etcd # b.etcd\n"
        "not-an-address a.etcd\n"
        "fd00::1\tA.ETCD.\r\n"
        "10.0.0.2 a.etcd.example");
    return AddressesInHostsFile(hosts, name);
  };
  EXPECT_EQ(addresses_of("a.etcd."), (Addresses{"10.0.0.1", "fd00::1"}));
  EXPECT_EQ(addresses_of("A.etcd"), (Addresses{"10.0.0.1", "fd00::1"}));
  EXPECT_EQ(addresses_of("b.etcd"), Addresses{});
  EXPECT_EQ(addresses_of("alias"), Addresses{"10.0.0.1"});
  EXPECT_EQ(addresses_of("alias."), Addresses{});
  EXPECT_EQ(addresses_of("a.etcd.."), Addresses{});
}

}  // namespace
}  // namespace quorate::net
