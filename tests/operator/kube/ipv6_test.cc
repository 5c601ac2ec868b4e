// RestClient against an API server with an IPv6 address: a TLS server of the test on [::1].
#include <gtest/gtest.h>
#include <netdb.h>
#include <netinet/in.h>
#include <openssl/ssl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <csignal>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"
#include "foundation/tls/certificate.h"
#include "operator/kube/rest_client.h"
#include "tests/peers/process.h"

namespace quorate::op::kube {
namespace {

// Answers every request with the head of that request.
class EchoServer {
 public:
  EchoServer(const std::string& certificate_file, const std::string& key_file)
      : tls_(SSL_CTX_new(TLS_server_method()), SSL_CTX_free),
        listener_(socket(AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    EXPECT_EQ(SSL_CTX_use_certificate_chain_file(tls_.get(), certificate_file.c_str()), 1);
    EXPECT_EQ(SSL_CTX_use_PrivateKey_file(tls_.get(), key_file.c_str(), SSL_FILETYPE_PEM), 1);
    sockaddr_in6 address{};
    address.sin6_family = AF_INET6;
    address.sin6_addr = in6addr_loopback;
    socklen_t length = sizeof(address);
    EXPECT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address), length), 0);
    listen(listener_, 8);
    getsockname(listener_, reinterpret_cast<sockaddr*>(&address), &length);
    port_ = std::to_string(ntohs(address.sin6_port));
    thread_ = std::thread([this] {
      for (int peer = 0; (peer = accept(listener_, nullptr, nullptr)) >= 0; close(peer)) Echo(peer);
    });
  }
  ~EchoServer() {
    shutdown(listener_, SHUT_RDWR);
    thread_.join();
    close(listener_);
  }
  EchoServer(const EchoServer&) = delete;
  EchoServer& operator=(const EchoServer&) = delete;

  const std::string& port() const { return port_; }

 private:
  void Echo(int peer) {
    const std::unique_ptr<SSL, decltype(&SSL_free)> ssl(SSL_new(tls_.get()), SSL_free);
    SSL_set_fd(ssl.get(), peer);
    if (SSL_accept(ssl.get()) != 1) return;
    std::string head;
    char byte = 0;
    while (!head.ends_with("\r\n\r\n") && SSL_read(ssl.get(), &byte, 1) == 1) head += byte;
    const std::string answer =
        "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: " + std::to_string(head.size()) +
        "\r\n\r\n" + head;
    SSL_write(ssl.get(), answer.data(), static_cast<int>(answer.size()));
    SSL_shutdown(ssl.get());
  }

  const std::unique_ptr<SSL_CTX, decltype(&SSL_CTX_free)> tls_;
  const int listener_;
  std::string port_;
  std::thread thread_;
};

class Ipv6ApiServerTest : public testing::Test {
 protected:
  void SetUp() override {
    addrinfo hints{};
    hints.ai_flags = AI_ADDRCONFIG;  // as the client resolves
    addrinfo* found = nullptr;
    if (getaddrinfo("::1", nullptr, &hints, &found) != 0)
      GTEST_SKIP() << "skipped: IPv6 is not configured";
    freeaddrinfo(found);
    std::signal(SIGPIPE, SIG_IGN);
  }

  static tls::PemPair MakeCa(const std::string& name) {
    return tls::MakeCertificate({.common_name = name, .is_ca = true}).value();
  }

  // Starts the server, and configures the client as it is in a pod.
  void Serve(const std::vector<std::string>& hosts, const tls::PemPair& issuer) {
    const tls::PemPair leaf =
        tls::MakeCertificate({.common_name = "kube-apiserver", .hosts = hosts}, &issuer).value();
    server_ = std::make_unique<EchoServer>(Write("tls.crt", leaf.certificate),
                                           Write("tls.key", leaf.key));
    Write("ca.crt", ca_.certificate);
    Write("token", "t");
    const Environment environment = {{"KUBERNETES_SERVICE_HOST", "::1"},
                                     {"KUBERNETES_SERVICE_PORT", server_->port()}};
    config_ = InClusterConfig(disk_, environment, scratch_.path()).value();
  }

  std::string Write(const std::string& name, const std::string& text) {
    std::string path = scratch_.path() + "/" + name;
    EXPECT_TRUE(io::WriteFile(disk_, path, AsBytes(text)).ok());
    return path;
  }

  Result<HttpResponse> Get() {
    const auto client = TRY(RestClient::Create(config_, clock_, disk_));
    return client->Send({"GET", "/api/v1/pods?limit=1", {}, {}}, std::chrono::seconds(20));
  }

  void ExpectFailedHandshake() {
    const auto answer = Get();
    ASSERT_FALSE(answer.ok());
    EXPECT_NE(answer.error().message.find("handshake"), std::string::npos)
        << answer.error().message;
  }

  io::RealClock clock_;
  io::RealDisk disk_;
  const test::ScratchDirectory scratch_;
  const tls::PemPair ca_ = MakeCa("kubernetes");
  std::unique_ptr<EchoServer> server_;
  ConnectionConfig config_;
};

TEST_F(Ipv6ApiServerTest, IsReachedIfItsCertificateHasTheAddress) {
  Serve({"::1"}, ca_);
  const auto answer = Get();
  ASSERT_TRUE(answer.ok()) << answer.error().message;
  EXPECT_TRUE(answer->body.starts_with("GET /api/v1/pods?limit=1 HTTP/1.1\r\n")) << answer->body;
  EXPECT_NE(answer->body.find("[::1]:" + server_->port() + "\r\n"), std::string::npos)
      << "the Host header: " << answer->body;
}

TEST_F(Ipv6ApiServerTest, IsRefusedIfItsCertificateIsForOtherAddresses) {
  Serve({"::2", "127.0.0.1", "localhost"}, ca_);
  ExpectFailedHandshake();
}

TEST_F(Ipv6ApiServerTest, IsRefusedIfAnotherCaHasSignedItsCertificate) {
  Serve({"::1"}, MakeCa("another"));
  ExpectFailedHandshake();
  config_.insecure_skip_tls_verify = true;
  EXPECT_TRUE(Get().ok());
}

TEST_F(Ipv6ApiServerTest, IsVerifiedByTheServerNameOfTheKubeconfigIfItHasOne) {
  Serve({"kubernetes.default.svc"}, ca_);
  config_.tls_server_name = "kubernetes.default.svc";
  EXPECT_TRUE(Get().ok());
  config_.tls_server_name = "another.example";
  ExpectFailedHandshake();
}

}  // namespace
}  // namespace quorate::op::kube
