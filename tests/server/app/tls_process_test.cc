// Real processes that use TLS with clients and peers.

#include <gmock/gmock.h>

#include <filesystem>

#include "tests/foundation/net/fixture.h"
#include "tests/peers/etcd.h"
#include "tests/server/app/certificate_flags.h"
#include "tests/server/app/members.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using testing::HasSubstr;
using Names = std::vector<std::string>;

constexpr auto kPatience = std::chrono::seconds(30);

// A client that knows the CA and has no certificate.
std::unique_ptr<etcdclient::Client> AnonymousClient(const Members& members, const std::string& name,
                                                    const net::Certificates& certificates) {
  etcdclient::Options options;
  options.endpoints = {members.Endpoint(name)};
  options.tls = ClientTls(certificates.Client(false));
  options.dial_timeout = std::chrono::milliseconds(1000);
  options.call_timeout = std::chrono::milliseconds(2000);
  return etcdclient::MakeClient(options).value();
}

class OneTlsMemberTest : public testing::Test {
 protected:
  OneTlsMemberTest() { members_.Secure(MutualTls(certificates_), certificates_.Client(true)); }

  void Start(const Names& extra = {}) {
    members_.Start("a", {"a"}, extra);
    ASSERT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
  }

  const net::Certificates certificates_;
  Members members_{{"a"}};
};

TEST_F(OneTlsMemberTest, AClientNeedsACertificateOfTheCa) {
  Start();
  const auto client = members_.Connect({"a"});
  EXPECT_EQ(Put(*client, "k", "v"), "");
  EXPECT_EQ(Get(*client, "k"), "v");
  EXPECT_NE(Put(*AnonymousClient(members_, "a", certificates_), "k", "w"), "");
  EXPECT_EQ(Get(*client, "k"), "v");
  EXPECT_THAT(members_.Log("a"), HasSubstr("rejected connection on client endpoint"));
  const auto list = client->MemberList(true);
  ASSERT_TRUE(list.ok()) << list.error().message;
  EXPECT_EQ(list->members(0).clienturls(0), members_.Endpoint("a"));
  EXPECT_EQ(list->members(0).peerurls(0), members_.PeerUrl("a"));
}

TEST_F(OneTlsMemberTest, APasswordReplacesTheCertificateOnlyWhileAuthenticationIsOn) {
  Start({"--quorate-client-cert-optional", "--bcrypt-cost=4"});
  const auto ctl = [&](bool with_certificate, const Names& words) {
    const auto file = [&](const char* name) { return certificates_.folder().File(name); };
    Names command = {Program("quoratectl"), "--endpoints=" + members_.Endpoint("a"),
                     "--cacert=" + file("ca.pem"), "--command-timeout=2s"};
    if (with_certificate) {
      command.insert(command.end(),
                     {"--cert=" + file("client.pem"), "--key=" + file("client.key")});
    }
    command.insert(command.end(), words.begin(), words.end());
    const CommandResult done = RunCommand(command);
    return done.out + done.err;
  };
  constexpr const char* kRefusal = "a client certificate is required until authentication";
  EXPECT_THAT(ctl(false, {"put", "k", "v"}), HasSubstr(kRefusal));
  EXPECT_THAT(ctl(false, {"user", "add", "root:mine"}), HasSubstr(kRefusal));
  EXPECT_THAT(ctl(true, {"user", "add", "root:secret"}), HasSubstr("created"));
  EXPECT_THAT(ctl(true, {"auth", "enable"}), HasSubstr("Authentication Enabled"));

  EXPECT_EQ(ctl(false, {"--user=root:secret", "put", "k", "v"}), "OK\n");
  EXPECT_THAT(ctl(false, {"get", "k"}), HasSubstr("user name is empty"));

  EXPECT_THAT(ctl(false, {"--user=root:secret", "auth", "disable"}), HasSubstr("Disabled"));
  EXPECT_THAT(ctl(false, {"get", "k"}), HasSubstr(kRefusal));
}

TEST_F(OneTlsMemberTest, StatusAndMetricsReportCertificateExpiry) {
  Start();
  const std::string status = members_.Http("a", "/quorate/status");
  const std::string metrics = members_.Metrics("a");
  for (const std::string use : {"clients", "peers", "to-peers"}) {
    EXPECT_THAT(status,
                HasSubstr(R"({"use":")" + use + R"(","reloads":0,"refused":"","certificate":")"));
    EXPECT_THAT(metrics,
                HasSubstr("\nquorate_tls_certificate_expiry_time_seconds{use=\"" + use + "\"} "));
    EXPECT_THAT(metrics, HasSubstr("\nquorate_tls_files_refused{use=\"" + use + "\"} 0\n"));
  }
  EXPECT_THAT(status, HasSubstr(R"("role":"leader")"));
  EXPECT_THAT(metrics, HasSubstr("\netcd_server_has_leader 1\n"));
}

TEST_F(OneTlsMemberTest, QuoratectlTakesTheFilesAsEtcdctlDoes) {
  Start();
  const auto put = [&](const Names& files) {
    Names command = {Program("quoratectl"), "--endpoints=" + members_.Endpoint("a"),
                     "--dial-timeout=1s", "--command-timeout=2s"};
    command.insert(command.end(), files.begin(), files.end());
    command.insert(command.end(), {"put", "k", "v"});
    return RunCommand(command);
  };
  const auto file = [&](const char* name) { return certificates_.folder().File(name); };
  const std::string ca = "--cacert=" + file("ca.pem");
  const CommandResult done =
      put({ca, "--cert=" + file("client.pem"), "--key=" + file("client.key")});
  EXPECT_EQ(done.exit, 0) << done.err;
  EXPECT_EQ(done.out, "OK\n");
  EXPECT_NE(put({ca}).exit, 0) << "a client without a certificate was served";
}

TEST_F(OneTlsMemberTest, HttpAndHttpsMayShareAnAddress) {
  const std::string https = members_.Endpoint("a");
  const std::string http = "http" + https.substr(std::string("https").size());
  Start({"--listen-client-urls=" + http + "," + https});
  EXPECT_EQ(Put(*members_.Connect({"a"}), "k", "v"), "");
  const auto plain = etcdclient::MakeClient({.endpoints = {http}}).value();
  EXPECT_EQ(Get(*plain, "k"), "v");
}

// Everything on the peer port changes the cluster or shows its data.
TEST_F(OneTlsMemberTest, ThePeerPortRejectsUntrustedCertificates) {
  Start();
  const std::string peer = members_.PeerUrl("a");
  EXPECT_THAT(HttpsGet(peer, "/members", certificates_.Client(true)), HasSubstr(peer));
  const net::Certificates others;  // of a CA with the same name
  tls::TlsClientOptions foreign = others.Client(true);
  foreign.trusted_ca_file = certificates_.folder().File("ca.pem");
  const std::string plain = "http" + peer.substr(std::string("https").size());
  for (const char* path : {"/members", "/version", "/raft/probing", "/raft/snapshot",
                           "/quorate/hello", "/leases", "/members/hashkv"}) {
    EXPECT_EQ(HttpsGet(peer, path, certificates_.Client(false)), "") << path;
    EXPECT_EQ(HttpsGet(peer, path, foreign), "") << path;
    EXPECT_EQ(HttpsGet(plain, path, certificates_.Client(true)), "") << path;
  }
  EXPECT_THAT(members_.Log("a"), HasSubstr("rejected connection on peer endpoint"));
}

class TlsClusterTest : public testing::Test {
 protected:
  TlsClusterTest() { members_.Secure(MutualTls(certificates_), certificates_.Client(true)); }

  // The members keep so few entries that one that was down for a while needs a snapshot.
  void SetUp() override {
    for (const std::string& name : kFirst) members_.Start(name, kFirst, kForgetful);
    for (const std::string& name : kFirst) {
      ASSERT_TRUE(members_.AwaitHealthy(name)) << members_.Log(name);
    }
    client_ = members_.Connect({"a", "b"});
  }

  void PutMany(const std::string& value) {
    for (int i = 0; i < 300; ++i) ASSERT_EQ(Put(*client_, "k" + std::to_string(i), value), "");
  }
  // Reads from this member alone, without asking the leader.
  bool AwaitValue(const std::string& name, const std::string& key, const std::string& value) {
    const auto client = members_.Connect({name});
    etcdserverpb::RangeRequest request;
    request.set_key(key);
    request.set_serializable(true);
    return WaitFor(
        [&] {
          const auto got = client->Range(request);
          return got.ok() && got->kvs_size() == 1 && got->kvs(0).value() == value;
        },
        kPatience);
  }
  bool SentSnapshot() const {
    return members_.Log("a").find("sent database snapshot") != std::string::npos ||
           members_.Log("b").find("sent database snapshot") != std::string::npos;
  }

  const Names kFirst = {"a", "b", "c"};
  const Names kForgetful = {"--snapshot-count=50", "--snapshot-catchup-entries=5"};
  net::Certificates certificates_;
  Members members_{{"a", "b", "c", "d"}};
  std::unique_ptr<etcdclient::Client> client_;
};

TEST_F(TlsClusterTest, AMemberThatWasKilledGetsASnapshotAndFollowsAgain) {
  members_.Kill("c");
  ASSERT_NE(members_.AwaitLeader({"a", "b"}), "");
  PutMany("v");
  ASSERT_TRUE(members_.WriteUntilCompacted({"a", "b"}));
  members_.Start("c", kFirst, kForgetful);
  EXPECT_TRUE(AwaitValue("c", "k299", "v")) << members_.Log("c");
  EXPECT_TRUE(WaitFor([&] { return SentSnapshot(); })) << members_.Log("a") << members_.Log("b");
}

TEST_F(TlsClusterTest, AMemberCanBeAddedLater) {
  PutMany("v");
  ASSERT_TRUE(
      WaitFor([&] { return client_->MemberAdd({members_.PeerUrl("d")}, false).ok(); }, kPatience))
      << "members that were connected for five seconds take a voter";
  members_.Start("d", {"a", "b", "c", "d"}, {"--initial-cluster-state=existing"});
  ASSERT_TRUE(members_.AwaitHealthy("d")) << members_.Log("d");
  EXPECT_TRUE(AwaitValue("d", "k299", "v")) << members_.Log("d");
}

// A controller's watch lasts for weeks, and can outlive a certificate.
TEST_F(TlsClusterTest, AWatchSurvivesCertificateRenewal) {
  const auto watching = members_.Connect({"a"});
  const auto stream = watching->Open(etcdclient::kWatch, {}).value();
  etcdserverpb::WatchRequest request;
  request.mutable_create_request()->set_key("k");
  ASSERT_TRUE(stream->Write(request).ok());
  const auto next = [&stream] {
    etcdserverpb::WatchResponse response;
    const auto read = stream->Next(response, std::chrono::milliseconds(kPatience));
    if (!read.ok()) return read.error().message;
    if (response.created()) return std::string("created");
    return response.events_size() == 1 ? response.events(0).kv().value() : "no event";
  };
  ASSERT_EQ(next(), "created");
  ASSERT_EQ(Put(*client_, "k", "before"), "");
  EXPECT_EQ(next(), "before");

  certificates_.Issue("server", "renewed", {"localhost", "127.0.0.1"});
  for (const std::string& name : kFirst) {
    for (const char* use : {"clients", "peers", "to-peers"}) {
      const std::string reloaded =
          std::string("\nquorate_tls_reloads_total{use=\"") + use + "\"} 1\n";
      EXPECT_TRUE(WaitFor([&] {
        return members_.Metrics(name).find(reloaded) != std::string::npos;
      })) << name
          << " " << use;
    }
  }
  members_.Kill("c");
  members_.Start("c", kFirst, kForgetful);
  ASSERT_TRUE(members_.AwaitHealthy("c")) << "the others met the new certificate\n"
                                          << members_.Log("c");
  ASSERT_EQ(Put(*members_.Connect({"b"}), "k", "after"), "");
  EXPECT_EQ(next(), "after");
}

TEST(SelfSignedTest, AClusterCanMakeItsOwnCertificates) {
  const Names names = {"a", "b", "c"};
  Members members(names);
  tls::TlsClientOptions trusting;
  trusting.insecure_skip_verify = true;
  members.Secure({"--auto-tls", "--peer-auto-tls"}, trusting);
  members.StartAll();
  for (const std::string& name : names) {
    ASSERT_TRUE(members.AwaitHealthy(name)) << members.Log(name);
    for (const char* side : {"client", "peer"}) {
      EXPECT_TRUE(
          std::filesystem::exists(members.DataDirectory(name) + "/fixtures/" + side + "/cert.pem"));
    }
  }
  const auto client = members.Connect(names);
  EXPECT_EQ(Put(*client, "k", "v"), "");
  EXPECT_EQ(Get(*client, "k"), "v");
  members.Kill("b");
  members.Start("b", names);
  EXPECT_TRUE(members.AwaitHealthy("b")) << members.Log("b");
}

}  // namespace
}  // namespace quorate::test
