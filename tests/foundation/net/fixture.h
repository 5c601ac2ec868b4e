// What net's and rpc's tests share: a folder of fresh certificates, a small HTTP server and
// blocking fetches.
#pragma once

#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <fstream>
#include <future>
#include <memory>
#include <string>
#include <utility>

#include "foundation/http/http_client.h"
#include "foundation/http/http_server.h"
#include "foundation/net/event_loop.h"
#include "foundation/net/listener.h"
#include "foundation/tls/certificate.h"

namespace quorate::net {

class TempFolder {
 public:
  TempFolder() {
    std::string pattern = (std::filesystem::temp_directory_path() / "quorate-net-XXXXXX").string();
    path_ = mkdtemp(pattern.data());
  }
  ~TempFolder() { std::filesystem::remove_all(path_); }
  TempFolder(const TempFolder&) = delete;
  TempFolder& operator=(const TempFolder&) = delete;

  std::string Write(const std::string& name, const std::string& text) const {
    std::string file = path_ + "/" + name;
    std::ofstream(file + ".new", std::ios::binary) << text;
    std::filesystem::rename(file + ".new", file);
    return file;
  }
  std::string File(const std::string& name) const { return path_ + "/" + name; }

 private:
  std::string path_;
};

// ca.pem, server.pem, server.key, client.pem, client.key; the server's name is localhost and
// 127.0.0.1.
class Certificates {
 public:
  Certificates() {
    ca_ = tls::MakeCertificate(
              {.common_name = "test ca", .organization = "", .hosts = {}, .is_ca = true})
              .value();
    folder_.Write("ca.pem", ca_.certificate);
    Issue("server", "server", {"localhost", "127.0.0.1"});
    Issue("client", "alice", {"127.0.0.1"});
  }

  // Without the CA's key identifier, so that only the signature tells the CAs of two folders apart.
  void Issue(const std::string& file, const std::string& common_name,
             const std::vector<std::string>& hosts) {
    const tls::PemPair pair = tls::MakeCertificate({.common_name = common_name,
                                                    .organization = "",
                                                    .hosts = hosts,
                                                    .authority_key_id = false},
                                                   &ca_)
                                  .value();
    folder_.Write(file + ".key", pair.key);
    folder_.Write(file + ".pem", pair.certificate);
  }
  tls::TlsServerOptions Server() const {
    tls::TlsServerOptions options;
    options.cert_file = folder_.File("server.pem");
    options.key_file = folder_.File("server.key");
    return options;
  }
  tls::TlsServerOptions MutualServer() const {
    tls::TlsServerOptions options = Server();
    options.trusted_ca_file = folder_.File("ca.pem");
    options.client_cert_auth = true;
    return options;
  }
  tls::TlsClientOptions Client(bool with_certificate) const {
    tls::TlsClientOptions options;
    options.trusted_ca_file = folder_.File("ca.pem");
    if (with_certificate) {
      options.cert_file = folder_.File("client.pem");
      options.key_file = folder_.File("client.key");
    }
    return options;
  }
  const TempFolder& folder() const { return folder_; }

 private:
  TempFolder folder_;
  tls::PemPair ca_;
};

// A started loop.
struct RunningLoop {
  explicit RunningLoop(const std::string& name) : loop(name) { loop.Start(); }
  EventLoop loop;
};

// An HTTP server on a free port of loopback and a client, each with a loop of its own.
class HttpHarness {
 public:
  explicit HttpHarness(http::HttpServer::Handler handler, http::HttpServerOptions options = {},
                       std::shared_ptr<tls::TlsServer> tls = nullptr,
                       http::HttpClientOptions client_options = {})
      : server(options, std::move(handler)), client(client_loop.loop, std::move(client_options)) {
    ListenOptions listen;
    listen.endpoint = ParseHostPort("127.0.0.1:0").value();
    listen.endpoint.tls = tls != nullptr;
    listen.tls = std::move(tls);
    listen.on_rejected = [this](const std::string&, const std::string&, const Error& error) {
      if (!std::exchange(has_rejected, true)) rejected.set_value(error);
    };
    listener = Listener::Bind({&server_loop.loop}, std::move(listen)).value();
    listener->Start(
        [this](std::shared_ptr<Connection> connection) { server.Serve(std::move(connection)); });
  }
  ~HttpHarness() { listener->Stop(); }
  HttpHarness(const HttpHarness&) = delete;
  HttpHarness& operator=(const HttpHarness&) = delete;

  // A minute, on a busy machine and under a sanitizer: only a test that hangs meets it.
  Result<http::HttpResponse> Fetch(http::HttpRequest request,
                                   std::chrono::milliseconds timeout = std::chrono::minutes(1),
                                   std::size_t bytes_max = 64 << 20) {
    std::promise<Result<http::HttpResponse>> promise;
    client.Fetch(
        listener->local(), std::move(request), timeout, bytes_max,
        [&](Result<http::HttpResponse> response) { promise.set_value(std::move(response)); });
    return promise.get_future().get();
  }
  Result<http::HttpResponse> Get(const std::string& target) {
    return Fetch({"GET", target, {}, ""});
  }

  // Declared before the server's loop, which may reject a connection until its end.
  std::promise<Error> rejected;  // the first one
  bool has_rejected = false;     // used on the server's loop
  RunningLoop server_loop{"server"};
  RunningLoop client_loop{"client"};
  http::HttpServer server;
  std::unique_ptr<Listener> listener;
  http::HttpClient client;
};

}  // namespace quorate::net
