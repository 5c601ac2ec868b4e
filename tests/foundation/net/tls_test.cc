#include "foundation/tls/tls.h"

#include <gmock/gmock.h>
#include <malloc.h>

#include <atomic>
#include <future>

#include "tests/foundation/net/fixture.h"
#include "tests/support/wait.h"

namespace quorate::net {
namespace {

// Answers the client's common name.
void WhoAmI(const std::shared_ptr<http::HttpExchange>& exchange) {
  const auto& peer = exchange->connection().tls();
  exchange->Respond({200, {}, peer.has_value() ? "cn=" + peer->common_name : "plain"});
}

http::HttpClientOptions ClientOf(const tls::TlsClientOptions& options) {
  http::HttpClientOptions client;
  client.tls = tls::TlsClient::Make(options).value();
  client.idle_connections_max = 0;
  return client;
}

TEST(TlsTest, ServesAClientThatTrustsTheCa) {
  Certificates files;
  HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(files.Server()).value(),
                      ClientOf(files.Client(false)));
  const auto response = harness.Get("/");
  ASSERT_TRUE(response.ok()) << response.error().message;
  EXPECT_EQ(response->body, "cn=");
}

TEST(TlsTest, CarriesLargeBodies) {
  Certificates files;
  HttpHarness harness(
      [](const std::shared_ptr<http::HttpExchange>& exchange) {
        exchange->ReadBody(64 << 20, [exchange](Result<std::string> body) {
          exchange->Respond({200, {}, std::move(body).value()});
        });
      },
      {}, tls::TlsServer::Make(files.Server()).value(), ClientOf(files.Client(false)));
  std::string large(10 << 20, 'x');
  large[5 << 20] = 'y';
  const auto response = harness.Fetch({"POST", "/", {}, large});
  ASSERT_TRUE(response.ok()) << response.error().message;
  EXPECT_EQ(response->body, large);
}

std::size_t BytesInUse() {
  const struct mallinfo2 memory = mallinfo2();
  return memory.uordblks + memory.hblkhd;
}

// Each connection kept the room for its largest answer until it closed: a thousand clients that had
// listed everything once held hundreds of MB.
TEST(TlsTest, AnIdleConnectionHasGivenItsLargeBuffersBack) {
  Certificates files;
  http::HttpClientOptions client = ClientOf(files.Client(false));
  client.idle_connections_max = 1;
  HttpHarness harness(
      [](const std::shared_ptr<http::HttpExchange>& exchange) {
        const bool large = exchange->request().target == "/large";
        exchange->Respond({200, {}, std::string(large ? 1 << 20 : 1, 'x')});
      },
      {}, tls::TlsServer::Make(files.Server()).value(), client);
  ASSERT_TRUE(harness.Get("/small").ok());
  const std::size_t before = BytesInUse();
  ASSERT_TRUE(harness.Get("/large").ok());
  EXPECT_TRUE(test::WaitFor([&] { return BytesInUse() < before + (200 << 10); }))
      << BytesInUse() - before;
}

TEST(TlsTest, TellsTheServerWhoTheClientIs) {
  Certificates files;
  HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(files.MutualServer()).value(),
                      ClientOf(files.Client(true)));
  const auto response = harness.Get("/");
  ASSERT_TRUE(response.ok()) << response.error().message;
  EXPECT_EQ(response->body, "cn=alice");
}

TEST(TlsTest, RefusesAClientWithoutACertificate) {
  Certificates files;
  HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(files.MutualServer()).value(),
                      ClientOf(files.Client(false)));
  EXPECT_FALSE(harness.Get("/").ok());
  EXPECT_EQ(harness.rejected.get_future().get().message, "tls: peer did not return a certificate");
}

TEST(TlsTest, RefusesAServerOfAnotherCa) {
  Certificates files;
  Certificates others;
  HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(files.Server()).value(),
                      ClientOf(others.Client(false)));
  const auto response = harness.Get("/");
  ASSERT_FALSE(response.ok());
  EXPECT_THAT(response.error().message,
              ::testing::StartsWith("tls: failed to verify certificate: "));
}

TEST(TlsTest, RefusesAServerOfAnotherName) {
  Certificates files;
  files.Issue("server", "server", {"elsewhere.example"});
  HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(files.Server()).value(),
                      ClientOf(files.Client(false)));
  const auto response = harness.Get("/");
  ASSERT_FALSE(response.ok());
  EXPECT_EQ(response.error().message,
            "tls: failed to verify certificate: x509: cannot validate certificate for 127.0.0.1 "
            "because it doesn't contain any IP SANs");
}

TEST(TlsTest, AdmitsOnlyTheCommonNamesThatAreAllowed) {
  Certificates files;
  tls::TlsServerOptions options = files.MutualServer();
  options.allowed_cns = {"bob"};
  HttpHarness refused(WhoAmI, {}, tls::TlsServer::Make(options).value(),
                      ClientOf(files.Client(true)));
  EXPECT_FALSE(refused.Get("/").ok());
  EXPECT_EQ(refused.rejected.get_future().get().message,
            "client certificate authentication failed");
  options.allowed_cns = {"bob", "alice"};
  HttpHarness admitted(WhoAmI, {}, tls::TlsServer::Make(options).value(),
                       ClientOf(files.Client(true)));
  EXPECT_TRUE(admitted.Get("/").ok());
}

// Otherwise whoever has some certificate of the CA could stand in for a peer.
TEST(TlsTest, ADialledServerMustHaveAnAllowedCommonNameToo) {
  Certificates files;
  tls::TlsClientOptions client = files.Client(false);
  for (const char* name : {"server", "etcd"}) {
    client.allowed_cns = {name};
    HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(files.Server()).value(), ClientOf(client));
    EXPECT_EQ(harness.Get("/").ok(), name == std::string("server"));
  }
}

TEST(TlsTest, ChecksThatAPeersCertificateNamesItsAddress) {
  Certificates files;
  tls::TlsServerOptions options = files.MutualServer();
  options.verify_client_address = true;
  HttpHarness admitted(WhoAmI, {}, tls::TlsServer::Make(options).value(),
                       ClientOf(files.Client(true)));
  EXPECT_TRUE(admitted.Get("/").ok());
  files.Issue("client", "alice", {"10.9.8.7"});
  HttpHarness refused(WhoAmI, {}, tls::TlsServer::Make(options).value(),
                      ClientOf(files.Client(true)));
  EXPECT_FALSE(refused.Get("/").ok());
  EXPECT_EQ(refused.rejected.get_future().get().message,
            "tls: \"127.0.0.1\" does not match any of the certificate's addresses");
}

// A rotated certificate is served without a restart; a broken file leaves the former one in use.
TEST(TlsTest, RereadsItsFilesWhenTheyChange) {
  Certificates files;
  HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(files.MutualServer()).value(),
                      ClientOf(files.Client(true)));
  ASSERT_TRUE(harness.Get("/").ok());
  files.Issue("client", "carol", {"127.0.0.1"});
  EXPECT_TRUE(test::WaitFor([&] {
    const auto response = harness.Get("/");
    return response.ok() && response->body == "cn=carol";
  }));
  files.folder().Write("client.pem", "garbage");
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(harness.Get("/").ok());
}

TEST(TlsTest, RefusesVersionsBelowTheLeast) {
  Certificates files;
  tls::TlsServerOptions server = files.Server();
  server.min_version = "TLS1.3";
  tls::TlsClientOptions client = files.Client(false);
  client.max_version = "TLS1.2";
  HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(server).value(), ClientOf(client));
  EXPECT_FALSE(harness.Get("/").ok());
}

TEST(TlsTest, TakesGosCipherNames) {
  Certificates files;
  tls::TlsServerOptions server = files.Server();
  server.cipher_suites = {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
                          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305"};
  EXPECT_TRUE(tls::TlsServer::Make(server).ok());
  for (const char* unknown : {"TLS_NO_SUCH", "ECDHE-RSA-AES128-GCM-SHA256", ""}) {
    server.cipher_suites = {unknown};
    EXPECT_EQ(tls::TlsServer::Make(server).error().message,
              "unexpected TLS cipher suite \"" + std::string(unknown) + "\"");
  }
}

// Go takes the names of broken ciphers too, so they stand in people's lists.
TEST(TlsTest, ABrokenCipherIsAcceptedAndNeverUsed) {
  Certificates files;
  tls::TlsServerOptions server = files.Server();
  server.cipher_suites = {"TLS_RSA_WITH_RC4_128_SHA", "TLS_AES_128_GCM_SHA256"};
  EXPECT_THAT(tls::UnusedCipherSuites(server.cipher_suites),
              ::testing::ElementsAre("TLS_RSA_WITH_RC4_128_SHA"));
  tls::TlsClientOptions old = files.Client(false);
  old.max_version = "TLS1.2";
  HttpHarness refused(WhoAmI, {}, tls::TlsServer::Make(server).value(), ClientOf(old));
  EXPECT_FALSE(refused.Get("/").ok()) << "no suite of the list is for TLS 1.2";
  HttpHarness served(WhoAmI, {}, tls::TlsServer::Make(server).value(),
                     ClientOf(files.Client(false)));
  EXPECT_TRUE(served.Get("/").ok());
  server.max_version = "TLS1.2";
  EXPECT_THAT(tls::TlsServer::Make(server).error().message,
              ::testing::HasSubstr("none of the cipher"));
}

TEST(TlsTest, VersionsAreCheckedAsInEtcd) {
  EXPECT_TRUE(tls::CheckTlsVersions("", "").ok());
  EXPECT_TRUE(tls::CheckTlsVersions("TLS1.2", "TLS1.3").ok());
  EXPECT_EQ(tls::CheckTlsVersions("TLS1.2", "TLS1.1").error().message,
            "unexpected TLS version \"TLS1.1\" (must be one of: TLS1.2, TLS1.3)");
  EXPECT_EQ(tls::CheckTlsVersions("TLS1.3", "TLS1.2").error().message,
            "min version (TLS1.3) is greater than max version (TLS1.2)");
}

TEST(TlsTest, AdmitsOnlyTheHostsThatAreAllowed) {
  Certificates files;
  files.Issue("client", "api.example", {"web.example", "127.0.0.1"});
  tls::TlsServerOptions options = files.MutualServer();
  const auto admits = [&](const std::vector<std::string>& hosts) {
    options.allowed_hostnames = hosts;
    HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(options).value(),
                        ClientOf(files.Client(true)));
    return harness.Get("/").ok();
  };
  EXPECT_TRUE(admits({"other.example", "web.example"}));
  EXPECT_TRUE(admits({"127.0.0.1"}));
  EXPECT_FALSE(admits({"other.example"}));
  EXPECT_FALSE(admits({"api.example"})) << "the common name is no host name";
  EXPECT_FALSE(admits({".example"}));
  EXPECT_FALSE(admits({""}));
}

TEST(TlsTest, AServersCommonNameIsNoHostName) {
  Certificates files;
  files.Issue("server", "localhost", {});
  tls::TlsClientOptions client = files.Client(false);
  client.server_name = "localhost";
  HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(files.Server()).value(), ClientOf(client));
  EXPECT_FALSE(harness.Get("/").ok());
}

// etcd serves http://127.0.0.1:2379 and https://127.0.0.1:2379 side by side.
TEST(TlsTest, OneAddressServesPlaintextAndTls) {
  Certificates files;
  RunningLoop server_loop("server");
  RunningLoop client_loop("client");
  http::HttpServer server({}, WhoAmI);
  ListenOptions listen;
  listen.endpoint = ParseUrl("https://127.0.0.1:0").value();
  listen.tls = tls::TlsServer::Make(files.MutualServer()).value();
  listen.plain_too = true;
  const auto listener = Listener::Bind({&server_loop.loop}, listen).value();
  listener->Start(
      [&](std::shared_ptr<Connection> connection) { server.Serve(std::move(connection)); });
  http::HttpClient client(client_loop.loop, ClientOf(files.Client(true)));
  for (const bool tls : {true, false, true}) {
    Endpoint endpoint = listener->local();
    endpoint.tls = tls;
    std::promise<Result<http::HttpResponse>> answer;
    client.Fetch(
        endpoint, {"GET", "/", {}, ""}, std::chrono::minutes(1), 1000,
        [&](Result<http::HttpResponse> response) { answer.set_value(std::move(response)); });
    const Result<http::HttpResponse> response = answer.get_future().get();
    ASSERT_TRUE(response.ok()) << response.error().message;
    EXPECT_EQ(response->body, tls ? "cn=alice" : "plain");
  }
  listener->Stop();
}

// 517 bytes are announced, and 47 come.
const std::string kHalfClientHello =
    std::string("\x16\x03\x01\x02\0\x01\0\x01\xfc\x03\x03", 11) + std::string(36, 'r');

TEST(TlsTest, AClientThatNeverEndsItsHelloDelaysNoOther) {
  Certificates files;
  HttpHarness harness(WhoAmI, {}, tls::TlsServer::Make(files.Server()).value(),
                      ClientOf(files.Client(false)));
  DialOptions dial;
  dial.endpoint = harness.listener->local();
  dial.endpoint.tls = false;
  std::promise<std::shared_ptr<Connection>> dialled;
  Dial(harness.client_loop.loop, dial,
       [&](auto connection) { dialled.set_value(connection.value()); });
  const auto silent = dialled.get_future().get();
  EXPECT_TRUE(harness.Get("/").ok());
  harness.client_loop.loop.RunSync([&] { silent->Write(kHalfClientHello); });
  EXPECT_TRUE(harness.Get("/").ok());
  harness.client_loop.loop.RunSync([&] { silent->Close(); });
}

// A member's raft loop serves the other members. It came to a standstill while strangers made
// handshakes there, which take milliseconds each.
TEST(TlsTest, HandshakesMayRunOnLoopsOfTheirOwn) {
  const Certificates files;
  RunningLoop serving("serving");
  RunningLoop shaking("shaking");
  RunningLoop client_loop("client");
  std::atomic<int> served_elsewhere{0};
  http::HttpServer server({}, [&](const std::shared_ptr<http::HttpExchange>& exchange) {
    if (!serving.loop.InLoop()) ++served_elsewhere;
    WhoAmI(exchange);
  });
  std::promise<bool> rejected;
  ListenOptions listen;
  listen.endpoint = ParseUrl("https://127.0.0.1:0").value();
  listen.tls = tls::TlsServer::Make(files.MutualServer()).value();
  listen.handshake_loops = {&shaking.loop};
  listen.on_rejected = [&](const std::string&, const std::string&, const Error&) {
    rejected.set_value(shaking.loop.InLoop());
  };
  const auto listener = Listener::Bind({&serving.loop}, listen).value();
  listener->Start(
      [&](std::shared_ptr<Connection> connection) { server.Serve(std::move(connection)); });
  const auto ask = [&](bool with_certificate) {
    http::HttpClient client(client_loop.loop, ClientOf(files.Client(with_certificate)));
    std::promise<std::string> answer;
    client.Fetch(listener->local(), {"GET", "/", {}, ""}, std::chrono::minutes(1), 1000,
                 [&](const Result<http::HttpResponse>& got) {
                   answer.set_value(got.ok() ? got->body : "refused");
                 });
    return answer.get_future().get();
  };
  EXPECT_EQ(ask(true), "cn=alice");
  EXPECT_EQ(ask(true), "cn=alice");
  EXPECT_EQ(served_elsewhere, 0);
  EXPECT_EQ(ask(false), "refused");
  EXPECT_TRUE(rejected.get_future().get());
  listener->Stop();
}

// GHSA-6vch-q96h-7gc3: a handshake without an end kept its connection for ever.
class UnfinishedHandshakeTest : public testing::TestWithParam<std::string> {};

INSTANTIATE_TEST_SUITE_P(NothingAndHalfAHello, UnfinishedHandshakeTest,
                         testing::Values("", kHalfClientHello));

TEST_P(UnfinishedHandshakeTest, IsEnded) {
  Certificates files;
  RunningLoop running("loop");
  ListenOptions listen;
  listen.endpoint = ParseUrl("https://127.0.0.1:0").value();
  listen.tls = tls::TlsServer::Make(files.Server()).value();
  listen.handshake_timeout = std::chrono::milliseconds(30);
  std::promise<Error> rejected;
  listen.on_rejected = [&](const std::string&, const std::string&, const Error& error) {
    rejected.set_value(error);
  };
  auto listener = Listener::Bind({&running.loop}, listen).value();
  listener->Start([](const std::shared_ptr<Connection>&) {});
  DialOptions dial;
  dial.endpoint = listener->local();
  dial.endpoint.tls = false;
  std::promise<std::shared_ptr<Connection>> dialled;
  Dial(running.loop, dial, [&](auto connection) { dialled.set_value(connection.value()); });
  const auto connection = dialled.get_future().get();
  running.loop.RunSync([&] { connection->Write(GetParam()); });
  EXPECT_EQ(rejected.get_future().get().code, Code::kDeadlineExceeded);
  running.loop.RunSync([&] { connection->Close(); });
}

TEST(TlsTest, SaysWhichFileIsMissing) {
  tls::TlsServerOptions options;
  options.cert_file = "/nonexistent/cert.pem";
  options.key_file = "/nonexistent/key.pem";
  EXPECT_EQ(tls::TlsServer::Make(options).error().message,
            "load /nonexistent/cert.pem: no such file or directory");
}

TEST(CertificateTest, TellsItsDates) {
  Certificates files;
  const tls::CertificateDates dates =
      tls::ReadCertificateDates(files.folder().File("server.pem")).value();
  EXPECT_EQ(dates.common_name, "server");
  const auto length = dates.not_after - dates.not_before;
  EXPECT_EQ(std::chrono::duration_cast<std::chrono::hours>(length).count(), 24 * 365 + 1);
}

}  // namespace
}  // namespace quorate::net
