#include "server/discovery/dns_cluster.h"

#include <gmock/gmock.h>

#include "tests/support/name_server.h"

namespace quorate::server::discovery {
namespace {

using test::NameServer;

// The member "a" at a.example.com, or at 10.0.0.1, in a domain with these records.
class DnsClusterTest : public testing::Test {
 protected:
  std::string Find(const std::map<std::string, std::vector<NameServer::Srv>>& records) {
    const NameServer dns(records);
    question_.name_servers = {{"127.0.0.1", dns.port()}};
    const auto found = FindInDns(options_, question_, pause_);
    return found.ok() ? *found : found.error().message;
  }

  Options options_ = [] {
    Options options;
    options.domain = "example.com";
    return options;
  }();
  DnsQuery question_{.name = "a",
                     .peer_urls = {"http://a.example.com:2380"},
                     .look_up = [](const std::string& host) -> std::vector<std::string> {
                       if (host == "a.example.com" || host == "10.0.0.1") return {"10.0.0.1"};
                       return {};
                     },
                     .name_servers = {}};
  Pause pause_ = [](std::chrono::milliseconds) { return true; };
};

TEST_F(DnsClusterTest, TheRecordsAreTheMembers) {
  EXPECT_EQ(Find({{"_etcd-server._tcp.example.com",
                   {{"a.example.com", 2380}, {"b.example.com", 2380}, {"c.example.com", 2381}}}}),
            "a=http://a.example.com:2380,0=http://b.example.com:2380,1=http://c.example.com:2381");
}

TEST_F(DnsClusterTest, MembersWithTlsHaveRecordsOfTheirOwn) {
  question_.peer_urls = {"https://a.example.com:2380"};
  options_.service_name = "blue";
  EXPECT_EQ(Find({{"_etcd-server-ssl-blue._tcp.example.com",
                   {{"a.example.com", 2380}, {"b.example.com", 2380}}},
                  {"_etcd-server._tcp.example.com", {{"of-another-cluster.example.com", 2380}}}}),
            "a=https://a.example.com:2380,0=https://b.example.com:2380");
}

TEST_F(DnsClusterTest, AMemberThatAdvertisesItsAddressFindsItself) {
  question_.peer_urls = {"http://10.0.0.1:2380"};
  EXPECT_EQ(Find({{"_etcd-server._tcp.example.com",
                   {{"a.example.com", 2380}, {"not-there-yet.example.com", 2380}}}}),
            "a=http://a.example.com:2380,0=http://not-there-yet.example.com:2380");
}

TEST_F(DnsClusterTest, ANumericNameIsNotConfusedWithAnotherMember) {
  question_.name = "0";
  EXPECT_EQ(
      Find({{"_etcd-server._tcp.example.com", {{"a.example.com", 2380}, {"b.example.com", 2380}}}}),
      "0=http://a.example.com:2380,1=http://b.example.com:2380");
}

TEST_F(DnsClusterTest, ErrorsSayWhatToDo) {
  EXPECT_EQ(Find({}),
            "error setting up initial cluster: error querying DNS SRV records for "
            "_etcd-server-ssl lookup _etcd-server-ssl._tcp.example.com: no such host; error "
            "querying DNS SRV records for _etcd-server lookup _etcd-server._tcp.example.com: no "
            "such host; create these records, or correct --discovery-srv");
  EXPECT_THAT(
      Find({{"_etcd-server._tcp.example.com", {{"b.example.com", 2380}}}}),
      testing::AllOf(testing::StartsWith("cannot find local etcd member \"a\" in SRV records"),
                     testing::EndsWith("the host and port of --initial-advertise-peer-urls")));
  EXPECT_THAT(Find({{"_etcd-server-ssl._tcp.example.com", {{"a.example.com", 2380}}}}),
              testing::HasSubstr("has scheme mismatch with expected peer"));
}

TEST_F(DnsClusterTest, ASignalEndsTheWaitForANameServer) {
  const NameServer silent({}, true);
  question_.name_servers = {{"127.0.0.1", silent.port()}};
  pause_ = [](std::chrono::milliseconds) { return false; };
  const auto found = FindInDns(options_, question_, pause_);
  ASSERT_FALSE(found.ok());
  EXPECT_EQ(found.error().code, Code::kCancelled);
}

}  // namespace
}  // namespace quorate::server::discovery
