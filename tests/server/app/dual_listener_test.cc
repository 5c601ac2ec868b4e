// Members that accept two kinds of connection on one port: TLS and plaintext, IPv6 and IPv4.

#include <gmock/gmock.h>

#include "tests/foundation/net/fixture.h"
#include "tests/server/app/certificate_flags.h"
#include "tests/server/app/members.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using testing::HasSubstr;
using Names = std::vector<std::string>;

std::string WithHost(std::string url, const std::string& host) {
  constexpr std::string_view kLocal = "127.0.0.1";
  return url.replace(url.find(kLocal), kLocal.size(), host);
}
std::string Plain(const std::string& https) {
  return "http" + https.substr(std::string("https").size());
}

class DualListenerTest : public testing::Test {
 protected:
  DualListenerTest() { members_.Secure(MutualTls(certificates_), certificates_.Client(true)); }

  // As the operator starts a member while TLS is switched on or off.
  void Start() {
    const std::string url = members_.Endpoint("a");
    members_.Start(
        "a", {"a"},
        {"--listen-client-urls=" + url + "," + Plain(url),
         "--advertise-client-urls=" + url + "," + Plain(url), "--quorate-plaintext-peers"});
    ASSERT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
  }
  std::string AskPlain(const std::string& path) {
    return HttpsGet(Plain(members_.PeerUrl("a")), path, certificates_.Client(true));
  }

  net::Certificates certificates_;
  Members members_{{"a", "b", "c"}};
};

TEST_F(DualListenerTest, PlaintextPeersAreAcceptedWhileAnHttpUrlIsListed) {
  Start();
  const auto client = members_.Connect({"a"});
  const MemberId self{client->MemberList(true)->members(0).id()};
  EXPECT_THAT(AskPlain("/members"), HasSubstr("use TLS"));
  EXPECT_THAT(HttpsGet(members_.PeerUrl("a"), "/members", certificates_.Client(true)),
              HasSubstr("peerURLs"));
  ASSERT_TRUE(client->MemberUpdate(self, {Plain(members_.PeerUrl("a"))}).ok());
  EXPECT_THAT(AskPlain("/members"), HasSubstr("peerURLs"));
  ASSERT_TRUE(client->MemberUpdate(self, {members_.PeerUrl("a")}).ok());
  EXPECT_THAT(AskPlain("/members"), HasSubstr("use TLS"));
}

TEST_F(DualListenerTest, ClientsGetUrlsOfTheirSchemeAndStatusReportsIt) {
  Start();
  const std::string url = members_.Endpoint("a");
  const auto plain = etcdclient::MakeClient({.endpoints = {Plain(url)}}).value();
  const auto encrypted = members_.Connect({"a"});
  for (const auto& [client, expected] :
       {std::pair(plain.get(), Plain(url)), {encrypted.get(), url}}) {
    const auto list = client->MemberList(true);
    ASSERT_TRUE(list.ok()) << list.error().message;
    ASSERT_EQ(list->members(0).clienturls_size(), 1);
    EXPECT_EQ(list->members(0).clienturls(0), expected);
  }
  const std::string status = members_.Http("a", "/quorate/status");
  for (const char* kind : {"true", "false"}) {
    EXPECT_THAT(status, HasSubstr(std::string(R"({"address":"127.0.0.1","encrypted":)") + kind));
  }
}

// The operator makes every member listen on 0.0.0.0, on both IPv4 and IPv6 Kubernetes clusters.
TEST_F(DualListenerTest, MembersThatListenOnEveryAddressReachEachOtherOverIpv6) {
  certificates_.Issue("server", "server", {"localhost", "127.0.0.1", "::1"});
  const Names names = {"a", "b", "c"};
  std::string cluster;
  for (const std::string& name : names) {
    cluster +=
        (cluster.empty() ? "" : ",") + name + "=" + WithHost(members_.PeerUrl(name), "[::1]");
  }
  Names endpoints;
  for (const std::string& name : names) {
    const std::string client = members_.Endpoint(name);
    const std::string peer = members_.PeerUrl(name);
    endpoints.push_back(WithHost(client, "[::1]"));
    members_.Start(name, names,
                   {"--listen-client-urls=" + WithHost(client, "0.0.0.0"),
                    "--advertise-client-urls=" + endpoints.back(),
                    "--listen-peer-urls=" + WithHost(peer, "0.0.0.0"),
                    "--initial-advertise-peer-urls=" + WithHost(peer, "[::1]"),
                    "--initial-cluster=" + cluster});
  }
  const auto over_ipv6 =
      etcdclient::MakeClient({.endpoints = endpoints, .tls = ClientTls(certificates_.Client(true))})
          .value();
  const auto puts = [&] { return Put(*over_ipv6, "k", "v").empty(); };
  ASSERT_TRUE(WaitFor(puts, std::chrono::seconds(30))) << members_.Log("a");
  EXPECT_EQ(Get(*members_.Connect({"b"}), "k"), "v") << "IPv4 works at the same port";
}

}  // namespace
}  // namespace quorate::test
