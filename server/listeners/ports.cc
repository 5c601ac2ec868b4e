#include "server/listeners/ports.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "foundation/base/log.h"
#include "foundation/net/endpoint.h"
#include "foundation/net/resolver.h"

namespace quorate::server::listeners {
namespace {

// Time for running calls to end, and for the last responses to reach their clients.
constexpr auto kCallDrainTimeout = std::chrono::seconds(3);
constexpr std::chrono::milliseconds kResponseDrainMin{500};
constexpr auto kHttpDrainTimeout = std::chrono::milliseconds(100);

using Listeners = std::vector<std::unique_ptr<net::Listener>>;

bool TakesEveryInterface(const net::Endpoint& endpoint) {
  return !endpoint.is_unix() && (endpoint.host.empty() || net::IsUnspecifiedAddress(endpoint.host));
}

// http://0.0.0.0:2379 and http://[::]:2379 are the same: each binds all addresses.
bool SameAddress(const net::Endpoint& a, const net::Endpoint& b) {
  if (a.unix_path != b.unix_path || a.port != b.port) return false;
  return a.host == b.host || (TakesEveryInterface(a) && TakesEveryInterface(b));
}

// Returns the options of one listener for each address. If a list has an http:// and an https://
// URL for one address, its listener serves both.
Result<std::vector<net::ListenOptions>> Addresses(const std::vector<std::string>& urls,
                                                  const net::ListenOptions& common) {
  std::vector<net::ListenOptions> all;
  for (const std::string& url : urls) {
    const net::Endpoint wanted = TRY(net::ParseUrl(url));
    const auto same = std::find_if(all.begin(), all.end(), [&wanted](const auto& earlier) {
      return SameAddress(earlier.endpoint, wanted);
    });
    if (same == all.end()) {
      all.push_back(common);
      all.back().endpoint = wanted;
    } else if (same->endpoint.tls != wanted.tls) {
      same->endpoint.tls = true;
      same->plain_too = true;
    }
  }
  return all;
}

Result<Listeners> Listen(const std::vector<net::ListenOptions>& addresses,
                         const std::vector<net::EventLoop*>& loops) {
  Listeners listeners;
  for (const net::ListenOptions& address : addresses) {
    listeners.push_back(TRY(net::Listener::Bind(loops, address)));
  }
  return listeners;
}

// Plaintext beside TLS would admit members without a certificate.
Status RefusePlaintextBesideTls(const std::vector<net::ListenOptions>& peers) {
  for (const net::ListenOptions& address : peers) {
    if (!address.plain_too) continue;
    return Error{Code::kInvalidArgument,
                 "--listen-peer-urls has http:// and https:// for " +
                     net::ToHostPort(address.endpoint) +
                     "; remove one of them, because a peer port is either TLS or plaintext"};
  }
  return {};
}

void LogServing(const Listeners& listeners, const char* traffic) {
  for (const auto& listener : listeners) {
    const std::string address = net::ToHostPort(listener->local());
    if (listener->local().tls) {
      log::Info("serving client traffic securely", {{"traffic", traffic}, {"address", address}});
    }
    if (!listener->local().tls || listener->plain_too()) {
      log::Info("serving client traffic insecurely; this is strongly discouraged!",
                {{"traffic", traffic}, {"address", address}});
    }
  }
}

void Close(const Listeners& listeners) {
  for (const auto& listener : listeners) listener->Stop();
}

}  // namespace

Result<std::unique_ptr<Ports>> Ports::Bind(const Options& options) {
  std::unique_ptr<Ports> ports(new Ports(options));
  std::vector<net::EventLoop*> loops;
  for (const auto& loop : ports->client_loops_) loops.push_back(loop.get());
  // With an RSA key of 4096 bits, a handshake takes 10 ms. A flood of them on the raft loop would
  // delay heartbeats until the other members elect another leader.
  net::ListenOptions for_peers = options.peers;
  for_peers.handshake_loops = loops;
  const auto peers = TRY(Addresses(options.peer_urls, for_peers));
  if (!options.peers.plain_too) TRY(RefusePlaintextBesideTls(peers));
  ports->peer_listeners_ = TRY(Listen(peers, {&ports->peer_loop_}));
  const auto listen = [&](const std::vector<std::string>& urls) -> Result<Listeners> {
    return Listen(TRY(Addresses(urls, options.clients)), loops);
  };
  ports->client_listeners_ = TRY(listen(options.client_urls));
  ports->client_http_listeners_ = TRY(listen(options.client_http_urls));
  net::ListenOptions for_metrics = options.clients;
  for_metrics.connections_max =
      std::midpoint(options.clients.connections_max, options.peers.connections_max);
  const auto metrics = TRY(Addresses(options.metrics_urls, for_metrics));
  ports->metrics_listeners_ = TRY(Listen(metrics, loops));
  ports->peer_loop_.Start();
  for (net::EventLoop* loop : loops) loop->Start();
  return ports;
}

Ports::Ports(const Options& options) {
  for (std::size_t i = 0; i < options.network_threads; ++i) {
    client_loops_.push_back(std::make_unique<net::EventLoop>("net-" + std::to_string(i)));
  }
  peer_server_ = std::make_unique<http::HttpServer>(
      http::HttpServerOptions{}, [this](std::shared_ptr<http::HttpExchange> exchange) {
        peer_port_.Answer(std::move(exchange));
      });
  client_router_->AllowOrigins(options.cors);
  http_router_->AllowOrigins(options.cors);
  metrics_router_->AllowOrigins(options.cors);
  client_router_->AllowHosts(options.hosts);
  http_router_->AllowHosts(options.hosts);
  rpc::ServerOptions both = options.rpc;
  both.serve_http = options.client_http_urls.empty();
  client_server_ = std::make_unique<rpc::Server>(both, client_router_);
  rpc::ServerOptions http_only = options.rpc;
  http_only.serve_grpc = false;
  http_server_ = std::make_unique<rpc::Server>(http_only, http_router_);
  metrics_server_ = std::make_unique<rpc::Server>(http_only, metrics_router_);
}

Ports::~Ports() {
  Stop();
}

void Ports::ServePeers() {
  if (std::exchange(serves_peers_, true)) return;
  for (const auto& listener : peer_listeners_) {
    listener->Start([this](std::shared_ptr<net::Connection> connection) {
      peer_server_->Serve(std::move(connection));
    });
  }
}

void Ports::AnswerPeers(http::HttpServer::Handler handler) {
  peer_loop_.RunSync([this, &handler] { peer_port_.Open(std::move(handler)); });
}

void Ports::ServeMetrics() {
  ServeHttp(metrics_listeners_, *metrics_server_);
}

void Ports::ServeClients() {
  for (const auto& listener : client_listeners_) {
    listener->Start(
        [this, both = listener->plain_too()](std::shared_ptr<net::Connection> connection) {
          if (both) client_tracker_->Note(connection);
          client_server_->Accept(std::move(connection));
        });
  }
  ServeHttp(client_http_listeners_, *http_server_);
  LogServing(client_listeners_, client_http_listeners_.empty() ? "grpc+http" : "grpc");
  LogServing(client_http_listeners_, "http");
}

void Ports::ServeHttp(const Listeners& listeners, rpc::Server& server) {
  for (const auto& listener : listeners) {
    listener->Start([&server](std::shared_ptr<net::Connection> connection) {
      server.Accept(std::move(connection));
    });
  }
}

void Ports::CloseClients() {
  for (const Listeners* listeners : {&client_listeners_, &client_http_listeners_}) {
    for (const auto& listener : *listeners) listener->StopAfterBacklog();
  }
  Close(metrics_listeners_);
}

void Ports::FinishCalls() {
  const auto began = net::EventLoop::Now();
  for (rpc::Server* server : client_servers()) server->BeginDrain();
  for (rpc::Server* server : client_servers()) server->AwaitCalls(began + kCallDrainTimeout);
  drain_time_ = std::chrono::ceil<std::chrono::milliseconds>(net::EventLoop::Now() - began);
}

void Ports::DrainClients() {
  client_server_->Drain(std::max(kCallDrainTimeout - drain_time_, kResponseDrainMin));
  http_server_->Drain(kHttpDrainTimeout);
  metrics_server_->Drain(kHttpDrainTimeout);
}

void Ports::DrainPeers() {
  Close(peer_listeners_);
  peer_server_->Drain(kHttpDrainTimeout);
}

void Ports::Stop() {
  CloseClients();
  Close(peer_listeners_);
  client_server_.reset();
  http_server_.reset();
  metrics_server_.reset();
  peer_server_.reset();
  for (const auto& loop : client_loops_) loop->Stop();
  peer_loop_.Stop();
}

}  // namespace quorate::server::listeners
