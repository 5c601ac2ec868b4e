// Ports: this member's listeners, the servers behind them, and their event loops.
//
//   flag                        loop    for
//   --listen-peer-urls          peer    the other members, over HTTP (peer_port.h)
//   --listen-client-urls        net-N   clients, over gRPC, and over HTTP unless that has its own
//   --listen-client-http-urls   net-N   clients, over HTTP
//   --listen-metrics-urls       net-N   metrics and health, over HTTP
//
// TLS handshakes with members run on the client loops (net-N); the connections then move to the
// peer loop. Bind binds all addresses first, so that an address in use is noticed before anything
// else happens. The Serve functions start accepting connections. If a list has an http:// and an
// https:// URL for one address, clients may use either. For peers that is an error unless
// --quorate-plaintext-peers is set (plaintext_peers.h).
//
// Ownership: owns loops, listeners and servers; borrows what the handlers use.
// Thread: ServeClients from any; the rest from main.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/http/http_server.h"
#include "foundation/net/event_loop.h"
#include "foundation/net/listener.h"
#include "server/listeners/client_tracker.h"
#include "server/listeners/peer_port.h"
#include "server/rpc/router.h"
#include "server/rpc/server.h"

namespace quorate::server::listeners {

class Ports {
 public:
  struct Options {
    std::vector<std::string> peer_urls;
    std::vector<std::string> client_urls;
    std::vector<std::string> client_http_urls;  // not empty: client_urls serve gRPC only
    std::vector<std::string> metrics_urls;
    // Listener options for peers and for all other connections. `tls` applies to https:// and
    // unixs:// URLs. `endpoint` is ignored, because it comes from the URLs.
    net::ListenOptions peers;
    net::ListenOptions clients;
    rpc::ServerOptions rpc;
    std::size_t network_threads = 1;                   // for clients; above 0
    std::set<std::string, std::less<>> cors = {"*"};   // see rpc::Router::AllowOrigins
    std::set<std::string, std::less<>> hosts = {"*"};  // see rpc::Router::AllowHosts
  };

  // Binds all addresses and starts the loops. Errors: as net::ParseUrl and net::Listener::Bind;
  // InvalidArgument when members could avoid TLS.
  static Result<std::unique_ptr<Ports>> Bind(const Options& options);
  ~Ports();  // calls Stop()
  Ports(const Ports&) = delete;
  Ports& operator=(const Ports&) = delete;

  // The loop that serves the members. It is also the raft+apply loop.
  net::EventLoop& peer_loop() { return peer_loop_; }

  // What clients can call. Fill all routers before ServeMetrics and ServeClients.
  rpc::Router& client_router() { return *client_router_; }  // of --listen-client-urls
  rpc::Router& http_router() { return *http_router_; }      // of --listen-client-http-urls
  rpc::Router& metrics_router() { return *metrics_router_; }
  const rpc::Server& client_server() const { return *client_server_; }
  // The servers of --listen-client-urls and --listen-client-http-urls.
  std::vector<rpc::Server*> client_servers() { return {client_server_.get(), http_server_.get()}; }
  // Tracks clients on the addresses that accept both TLS and plaintext.
  const std::shared_ptr<ClientTracker>& client_tracker() const { return client_tracker_; }

  // Accepts connections of members; their requests wait until AnswerPeers. Only the first call
  // counts.
  void ServePeers();
  void AnswerPeers(http::HttpServer::Handler handler);
  void ServeMetrics();
  void ServeClients();

  // Closes the listeners for clients and metrics. Open connections stay.
  void CloseClients();
  // Sends the clients elsewhere, and waits a few seconds at most for their running calls. Streams
  // stay open. REQUIRES: CloseClients().
  void FinishCalls();
  // Ends the streams, and closes the connections when the last responses have gone out. REQUIRES:
  // CloseClients().
  void DrainClients();
  // Closes the listeners for members, and their connections. Stop the peer transport before,
  // because its streams do not end by themselves.
  void DrainPeers();
  // Closes what is still open and stops the loops. First destroy everything that has calls or
  // active timers on them.
  void Stop();

 private:
  using Listeners = std::vector<std::unique_ptr<net::Listener>>;

  explicit Ports(const Options& options);
  static void ServeHttp(const Listeners& listeners, rpc::Server& server);

  // In construction order: connections need their server, and servers their loops.
  net::EventLoop peer_loop_{"raft"};
  std::vector<std::unique_ptr<net::EventLoop>> client_loops_;
  PeerPort peer_port_;
  std::unique_ptr<http::HttpServer> peer_server_;
  const std::shared_ptr<ClientTracker> client_tracker_ =
      std::make_shared<ClientTracker>([] { return std::chrono::system_clock::now(); });
  const std::shared_ptr<rpc::Router> client_router_ = std::make_shared<rpc::Router>();
  const std::shared_ptr<rpc::Router> http_router_ = std::make_shared<rpc::Router>();
  const std::shared_ptr<rpc::Router> metrics_router_ = std::make_shared<rpc::Router>();
  std::unique_ptr<rpc::Server> client_server_;
  std::unique_ptr<rpc::Server> http_server_;
  std::unique_ptr<rpc::Server> metrics_server_;
  Listeners peer_listeners_;
  Listeners client_listeners_;
  Listeners client_http_listeners_;
  Listeners metrics_listeners_;
  bool serves_peers_ = false;
  std::chrono::milliseconds drain_time_{0};  // that FinishCalls has used
};

}  // namespace quorate::server::listeners
