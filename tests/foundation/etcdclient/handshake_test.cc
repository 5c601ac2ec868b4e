// gRPC's real errors for failed TLS handshakes are distinguished from those for an unreachable
// server.
#include "foundation/etcdclient/handshake.h"

#include <gtest/gtest.h>

#include "foundation/etcdclient/client.h"
#include "tests/foundation/net/fixture.h"

namespace quorate::etcdclient {
namespace {

class HandshakeTest : public testing::Test {
 protected:
  static TlsOptions FilesOf(const net::Certificates& files) {
    const auto read = [&](const char* name) {
      std::ifstream file(files.folder().File(name));
      return std::string(std::istreambuf_iterator<char>(file), {});
    };
    return {.ca = read("ca.pem"), .certificate = read("client.pem"), .key = read("client.key")};
  }
  void Serve(const char* version) {
    tls::TlsServerOptions options = ours_.MutualServer();
    options.max_version = version;
    options.alpn = {"h2"};
    server_.emplace([](const auto&) {}, http::HttpServerOptions(),
                    tls::TlsServer::Make(options).value());
    url_ = "https://127.0.0.1:" + std::to_string(server_->listener->local().port);
  }
  testing::AssertionResult FailsInHandshake(const TlsOptions& tls) const {
    const auto client = MakeClient({.endpoints = {url_}, .tls = tls}).value();
    const Error error = client->StatusOfAll({url_}, {}).front().error();
    return testing::AssertionResult(IsHandshakeFailure(error)) << error.message;
  }

  const net::Certificates ours_;
  const net::Certificates theirs_;
  std::optional<net::HttpHarness> server_;
  std::string url_;
};

TEST_F(HandshakeTest, FailsIfTheServerHasAnotherCaOrName) {
  Serve("TLS1.3");
  EXPECT_TRUE(FailsInHandshake(FilesOf(theirs_)));
  TlsOptions tls = FilesOf(ours_);
  tls.server_name = "other.example";
  EXPECT_TRUE(FailsInHandshake(tls));
}

TEST_F(HandshakeTest, FailsIfTheServerRejectsTheClient) {
  TlsOptions tls = FilesOf(theirs_);
  tls.ca = FilesOf(ours_).ca;
  for (const char* version : {"TLS1.2", "TLS1.3"}) {
    Serve(version);
    EXPECT_TRUE(FailsInHandshake(tls)) << version;
  }
}

TEST_F(HandshakeTest, AnUnreachableServerIsNotAHandshakeFailure) {
  Serve("TLS1.3");
  server_.reset();
  EXPECT_FALSE(FailsInHandshake(FilesOf(ours_)));
}

}  // namespace
}  // namespace quorate::etcdclient
