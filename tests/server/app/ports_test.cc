#include "server/listeners/ports.h"

#include <gmock/gmock.h>

#include <atomic>
#include <future>

#include "tests/foundation/net/fixture.h"
#include "tests/peers/process.h"
#include "tests/support/wait.h"

namespace quorate::server::app {
namespace {

using http::HttpResponse;
using testing::HasSubstr;
using ExchangePtr = std::shared_ptr<http::HttpExchange>;

std::string OnLoopback(const std::string& scheme = "http") {
  return scheme + "://127.0.0.1:" + std::to_string(test::FreePort());
}

void AnswerWho(const ExchangePtr& exchange) {
  exchange->Respond(HttpResponse::Text(200, "a member"));
}

// Ports with one URL each for peers, clients and metrics, and a client that calls them.
class PortsTest : public testing::Test {
 protected:
  PortsTest() {
    options_.network_threads = 4;
    options_.peer_urls = {OnLoopback()};
    options_.client_urls = {OnLoopback()};
    options_.metrics_urls = {OnLoopback()};
  }

  void Bind() {
    auto bound = listeners::Ports::Bind(options_);
    ASSERT_TRUE(bound.ok()) << bound.error().message;
    ports_ = std::move(*bound);
    ports_->client_router().Http("/who", AnswerWho);
    ports_->http_router().Http("/who", AnswerWho);
    ports_->metrics_router().Http("/who", AnswerWho);
  }

  std::future<Result<HttpResponse>> Ask(const std::string& url, const std::string& path = "/who") {
    auto answer = std::make_shared<std::promise<Result<HttpResponse>>>();
    client_->Fetch(net::ParseUrl(url).value(), {"GET", path, {}, ""}, std::chrono::minutes(1), 1000,
                   [answer](Result<HttpResponse> got) { answer->set_value(std::move(got)); });
    return answer->get_future();
  }
  // The answer's text; "" when there is none.
  std::string BodyAt(const std::string& url) {
    const auto answer = Ask(url).get();
    return answer.ok() ? answer->body : "";
  }

  listeners::Ports::Options options_;
  net::RunningLoop loop_{"client"};
  std::unique_ptr<http::HttpClient> client_ =
      std::make_unique<http::HttpClient>(loop_.loop, http::HttpClientOptions{});
  std::unique_ptr<listeners::Ports> ports_;
};

TEST_F(PortsTest, AnAddressInUseIsNoticedAtOnce) {
  Bind();
  const auto second = listeners::Ports::Bind(options_);
  ASSERT_FALSE(second.ok());
  EXPECT_THAT(second.error().message, HasSubstr("bind: address already in use"));
}

TEST_F(PortsTest, ClientsWaitUntilTheyAreServedWhileMetricsAreShown) {
  Bind();
  auto early = Ask(options_.client_urls[0]);
  ports_->ServeMetrics();
  EXPECT_EQ(BodyAt(options_.metrics_urls[0]), "a member\n");
  EXPECT_EQ(early.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  ports_->ServeClients();
  EXPECT_EQ(early.get()->body, "a member\n");
}

TEST_F(PortsTest, AMemberThatAsksEarlyWaitsForItsAnswer) {
  Bind();
  ports_->ServePeers();
  auto early = Ask(options_.peer_urls[0]);
  ports_->AnswerPeers(AnswerWho);
  EXPECT_EQ(early.get()->body, "a member\n");
}

TEST_F(PortsTest, ClientUrlsServeNoHttpWhenHttpHasItsOwnUrls) {
  options_.client_http_urls = {OnLoopback()};
  Bind();
  ports_->ServeClients();
  EXPECT_EQ(BodyAt(options_.client_http_urls[0]), "a member\n");
  EXPECT_EQ(BodyAt(options_.client_urls[0]), "");
}

TEST_F(PortsTest, OnlyClientsMustNameAnAllowedHost) {
  options_.client_http_urls = {OnLoopback()};
  options_.hosts = {"localhost"};
  Bind();
  ports_->ServeMetrics();
  ports_->ServeClients();
  EXPECT_THAT(BodyAt(options_.client_http_urls[0]), HasSubstr("--host-whitelist \"127.0.0.1\""));
  EXPECT_EQ(BodyAt(options_.metrics_urls[0]), "a member\n");
}

TEST_F(PortsTest, ACallThatHasBegunIsAnsweredAfterThePortWasClosed) {
  Bind();
  std::promise<ExchangePtr> begun;
  ports_->client_router().Http(
      "/slow", [&begun](ExchangePtr exchange) { begun.set_value(std::move(exchange)); });
  ports_->ServeClients();
  auto slow = Ask(options_.client_urls[0], "/slow");
  ExchangePtr exchange = begun.get_future().get();
  ports_->CloseClients();
  EXPECT_EQ(BodyAt(options_.client_urls[0]), "") << "a new connection was accepted";
  [[maybe_unused]] const auto drained =
      std::async(std::launch::async, [this] { ports_->DrainClients(); });
  net::EventLoop& loop = exchange->loop();
  loop.Post(
      [exchange = std::move(exchange)] { exchange->Respond(HttpResponse::Text(200, "at last")); });
  EXPECT_EQ(slow.get()->body, "at last\n");
}

// The second URL for 0.0.0.0 was left out, whatever its scheme.
TEST_F(PortsTest, ClientsChooseBetweenHttpAndHttpsAtOneAddress) {
  const net::Certificates certificates;
  options_.clients.tls = tls::TlsServer::Make(certificates.Server()).value();
  http::HttpClientOptions asker;
  asker.tls = tls::TlsClient::Make(certificates.Client(false)).value();
  client_ = std::make_unique<http::HttpClient>(loop_.loop, asker);
  for (const bool http_first : {true, false}) {
    const std::string http = OnLoopback();
    const std::string https = "https" + http.substr(std::string("http").size());
    options_.client_urls = {http_first ? http : https, http_first ? https : http};
    options_.peer_urls = {OnLoopback()};
    options_.metrics_urls = {OnLoopback()};
    Bind();
    ports_->ServeClients();
    EXPECT_EQ(BodyAt(http), "a member\n");
    EXPECT_EQ(BodyAt(https), "a member\n");
  }
}

TEST_F(PortsTest, MembersCannotAvoidTlsAtTheSameAddress) {
  const net::Certificates certificates;
  options_.peers.tls = tls::TlsServer::Make(certificates.MutualServer()).value();
  const std::string http = options_.peer_urls[0];
  options_.peer_urls.push_back("https" + http.substr(std::string("http").size()));
  const auto bound = listeners::Ports::Bind(options_);
  ASSERT_FALSE(bound.ok());
  EXPECT_EQ(bound.error().code, Code::kInvalidArgument);
  EXPECT_THAT(bound.error().message, HasSubstr("--listen-peer-urls has http:// and https:// for"));
}

TEST_F(PortsTest, MembersAndClientsAreServedWithCertificatesOfTheirOwn) {
  const net::Certificates certificates;
  options_.peer_urls = {OnLoopback("https")};
  options_.client_urls = {OnLoopback("https")};
  options_.peers.tls = tls::TlsServer::Make(certificates.MutualServer()).value();
  options_.clients.tls = tls::TlsServer::Make(certificates.Server()).value();
  Bind();
  ports_->ServePeers();
  ports_->AnswerPeers(AnswerWho);
  ports_->ServeClients();
  for (const bool is_member : {false, true}) {
    http::HttpClientOptions asker;
    asker.tls = tls::TlsClient::Make(certificates.Client(is_member)).value();
    client_ = std::make_unique<http::HttpClient>(loop_.loop, asker);
    EXPECT_EQ(BodyAt(options_.client_urls[0]), "a member\n");
    EXPECT_EQ(BodyAt(options_.peer_urls[0]), is_member ? "a member\n" : "");
  }
}

// Regression: handshakes with unknown peers blocked the Raft loop, and the cluster lost its leader.
TEST_F(PortsTest, PeerHandshakesRunOffTheRaftLoop) {
  const net::Certificates certificates;
  options_.peer_urls = {OnLoopback("https")};
  options_.peers.tls = tls::TlsServer::Make(certificates.MutualServer()).value();
  std::promise<bool> on_raft_loop;
  options_.peers.on_rejected = [&](const std::string&, const std::string&, const Error&) {
    on_raft_loop.set_value(ports_->peer_loop().InLoop());
  };
  Bind();
  ports_->ServePeers();
  http::HttpClientOptions stranger;
  stranger.tls = tls::TlsClient::Make(certificates.Client(false)).value();
  client_ = std::make_unique<http::HttpClient>(loop_.loop, stranger);
  EXPECT_EQ(BodyAt(options_.peer_urls[0]), "");
  EXPECT_FALSE(on_raft_loop.get_future().get());
}

// GHSA-3wh4-j44w-pg92: with a separate HTTP port, the gRPC port checked certificates less strictly
// and accepted revoked ones. The same function checks names and revocation.
TEST_F(PortsTest, EachPortForClientsChecksTheWholeCertificate) {
  const net::Certificates certificates;
  options_.client_urls = {OnLoopback("https")};
  options_.client_http_urls = {OnLoopback("https")};
  options_.metrics_urls = {OnLoopback("https")};
  tls::TlsServerOptions strict = certificates.MutualServer();
  strict.allowed_cns = {"somebody else"};
  options_.clients.tls = tls::TlsServer::Make(strict).value();
  std::atomic<int> rejected = 0;
  options_.clients.on_rejected = [&rejected](const auto&, const auto&, const auto&) { ++rejected; };
  Bind();
  ports_->ServeMetrics();
  ports_->ServeClients();
  http::HttpClientOptions asker;
  asker.tls = tls::TlsClient::Make(certificates.Client(true)).value();
  client_ = std::make_unique<http::HttpClient>(loop_.loop, asker);
  int asked = 0;
  for (const auto& urls :
       {options_.client_urls, options_.client_http_urls, options_.metrics_urls}) {
    EXPECT_EQ(BodyAt(urls[0]), "");
    EXPECT_TRUE(test::WaitFor([&] { return rejected == asked + 1; })) << urls[0];
    ++asked;
  }
  ports_.reset();
}

}  // namespace
}  // namespace quorate::server::app
