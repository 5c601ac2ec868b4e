// One port, two protocols; and HTTP through either.
#include "tests/server/rpc/grpc_peer.h"
#include "tests/server/rpc/harness.h"
#include "tests/server/rpc/raw_peer.h"
#include "tests/support/wait.h"

namespace quorate::server::rpc {
namespace {

Result<http::HttpResponse> Fetch(const RpcHarness& harness, http::HttpRequest request,
                                 std::shared_ptr<tls::TlsClient> tls = nullptr) {
  net::RunningLoop loop("client");
  http::HttpClientOptions options;
  options.tls = std::move(tls);
  http::HttpClient client(loop.loop, options);
  std::promise<Result<http::HttpResponse>> promise;
  client.Fetch(
      harness.listener->local(), std::move(request), std::chrono::seconds(5), 1 << 20,
      [&](Result<http::HttpResponse> response) { promise.set_value(std::move(response)); });
  return promise.get_future().get();
}

TEST(OnePortTest, ServesGrpcAndHttp1InPlaintext) {
  RpcHarness harness;
  GrpcPeer peer(harness.address());
  EXPECT_EQ(peer.Call("/test.Echo/Unary", "a").message, "a");
  const auto health = Fetch(harness, {"GET", "/health", {}, ""});
  ASSERT_TRUE(health.ok()) << health.error().message;
  EXPECT_EQ(health->body, R"({"health":"true","reason":""})");
  EXPECT_EQ(health->headers.Get("content-type"), "application/json");
}

TEST(OnePortTest, ServesGrpcAndHttp1UnderTls) {
  net::Certificates files;
  tls::TlsServerOptions tls = files.Server();
  tls.alpn = {"h2", "http/1.1"};
  RpcHarness harness({}, tls::TlsServer::Make(tls).value());
  for (const std::vector<std::string>& alpn :
       {std::vector<std::string>{"http/1.1"}, std::vector<std::string>{}}) {
    tls::TlsClientOptions client = files.Client(false);
    client.alpn = alpn;
    const auto answer =
        Fetch(harness, {"POST", "/v3/kv/put?x=1", {}, "{}"}, tls::TlsClient::Make(client).value());
    ASSERT_TRUE(answer.ok()) << answer.error().message;
    EXPECT_EQ(answer->body, "/v3/kv/put?x=1:{}");
  }
}

TEST(OnePortTest, RoutesAPrefixAndRefusesTheRestAsGoDoes) {
  RpcHarness harness;
  EXPECT_EQ(Fetch(harness, {"POST", "/v3/lease/grant", {}, "b"})->body, "/v3/lease/grant:b");
  const auto other = Fetch(harness, {"GET", "/nothing", {}, ""});
  ASSERT_TRUE(other.ok());
  EXPECT_EQ(other->status, 404);
  EXPECT_EQ(other->body, "404 page not found\n");
  EXPECT_EQ(other->headers.Get("X-Content-Type-Options"), "nosniff");
}

TEST(OnePortTest, LetsWebPagesOfAllowedOriginsRead) {
  const auto answer = [](const std::set<std::string, std::less<>>& allowed,
                         const std::string& method, const std::string& origin) {
    auto router = std::make_shared<Router>();
    router->AllowOrigins(allowed);
    router->Http("/health", [](const std::shared_ptr<http::HttpExchange>& exchange) {
      exchange->Respond({200, {}, "fine"});
    });
    RpcHarness harness({}, router);
    http::HttpRequest request{method, "/health", {}, ""};
    if (!origin.empty()) request.headers.Set("Origin", origin);
    const http::HttpResponse response = Fetch(harness, std::move(request)).value();
    return std::to_string(response.status) + " " +
           std::string(response.headers.Get("access-control-allow-origin")) + " " + response.body;
  };
  EXPECT_EQ(answer({"*"}, "GET", ""), "200 * fine");
  EXPECT_EQ(answer({"*"}, "OPTIONS", "http://a"), "200 * ");
  EXPECT_EQ(answer({"http://a"}, "GET", "http://a"), "200 http://a fine");
  EXPECT_EQ(answer({"http://a"}, "GET", "http://b"), "200  fine");
  EXPECT_EQ(answer({}, "GET", "http://a"), "200  fine") << "the port for metrics";
}

// DNS rebinding: a web page's own host name leads to the server, and the browser reads the answers.
TEST(OnePortTest, RefusesPlaintextRequestsThatNameAnotherHost) {
  const auto answer = [](const std::set<std::string, std::less<>>& allowed,
                         const std::string& host) {
    auto router = std::make_shared<Router>();
    router->AllowHosts(allowed);
    router->AllowOrigins({"*"});
    router->Http("/health", [](const std::shared_ptr<http::HttpExchange>& exchange) {
      exchange->Respond({200, {}, "fine"});
    });
    const RpcHarness harness({}, router);
    const auto response = Fetch(harness, {"GET", "/health", {{"Host", host}}, ""}).value();
    if (response.status == 200) return response.body;
    EXPECT_FALSE(response.headers.Has("Access-Control-Allow-Origin"));
    return std::to_string(response.status) + response.body;
  };
  const std::set<std::string, std::less<>> some = {"localhost", "::1"};
  EXPECT_EQ(answer({"*"}, "evil.example:2379"), "fine");
  EXPECT_EQ(answer(some, "localhost:2379"), "fine");
  EXPECT_EQ(answer(some, "localhost"), "fine");
  EXPECT_EQ(answer(some, "[::1]:2379"), "fine");
  EXPECT_EQ(answer(some, "evil.example:2379"),
            "421\netcd received your request, but the Host header was unrecognized.\n\n"
            "To fix this, choose one of the following options:\n"
            "- Enable TLS, then any HTTPS request will be allowed.\n"
            "- Add the hostname you want to use to the whitelist in settings.\n"
            "  - e.g. etcd --host-whitelist \"evil.example\"\n\n"
            "This requirement has been added to help prevent \"DNS Rebinding\" attacks "
            "(CVE-2018-5702).\n\n");
}

TEST(OnePortTest, UnderTlsARequestMayNameAnyHost) {
  const net::Certificates files;
  auto router = std::make_shared<Router>();
  router->AllowHosts({"localhost"});
  router->Http("/health", [](const std::shared_ptr<http::HttpExchange>& exchange) {
    exchange->Respond({200, {}, "fine"});
  });
  const RpcHarness harness({}, router, tls::TlsServer::Make(files.Server()).value());
  const auto answer = Fetch(harness, {"GET", "/health", {{"Host", "other.example"}}, ""},
                            tls::TlsClient::Make(files.Client(false)).value());
  ASSERT_TRUE(answer.ok()) << answer.error().message;
  EXPECT_EQ(answer->body, "fine");
}

TEST(HostListTest, FindsTheHostAsGoDoes) {
  for (const auto& [text, host] :
       std::map<std::string, std::string>{{"a:1", "a"},
                                          {"a", "a"},
                                          {"a:", "a"},
                                          {"", ""},
                                          {"[::1]:1", "::1"},
                                          {"[::1]", "[::1]"},
                                          {"::1", "::1"},
                                          {"localhost:::", "localhost:::"},
                                          {"[a:1", "[a:1"},
                                          {"[a]b:1", "[a]b:1"}}) {
    EXPECT_EQ(WithoutPort(text), host);
  }
}

// Five bytes stayed counted for each piece, so that a long stream looked like one that nobody
// reads.
TEST(OnePortTest, AnHttp2AnswerThatWasSentIsNotCountedAsWaiting) {
  std::atomic<std::size_t> waiting{1};
  auto router = std::make_shared<Router>();
  router->Http("/lines", [&waiting](const std::shared_ptr<http::HttpExchange>& exchange) {
    exchange->OnDrained([&waiting, exchange] { waiting = exchange->buffered_bytes(); });
    exchange->StartResponse(200, {});
    for (int i = 0; i < 100; ++i) exchange->Send("x");
  });
  const RpcHarness harness({}, router);
  const RawClient client(harness);
  client.Greet();
  client.Send(Frame(kHeaders, 0x5, 1,
                    "\x83\x86\x04\x06/lines\x01\x01"
                    "a"));
  EXPECT_TRUE(test::WaitFor([&waiting] { return waiting == 0; })) << waiting;
}

TEST(OnePortTest, KeepsEachProtocolOutWhereItIsNotServed) {
  ServerOptions grpc_only;
  grpc_only.serve_http = false;
  RpcHarness first(grpc_only);
  EXPECT_FALSE(Fetch(first, {"GET", "/health", {}, ""}).ok());
  ServerOptions http_only;
  http_only.serve_grpc = false;
  RpcHarness second(http_only);
  EXPECT_TRUE(Fetch(second, {"GET", "/health", {}, ""}).ok());
  GrpcPeer peer(second.address());
  EXPECT_FALSE(peer.Call("/test.Echo/Unary", "a").status.ok());
}

}  // namespace
}  // namespace quorate::server::rpc
