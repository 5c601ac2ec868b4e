// Server: gRPC over HTTP/2 and HTTP/1.1 on one port; the client chooses.
//
// A plaintext connection that begins with the HTTP/2 preface is HTTP/2, any other HTTP/1.1; under
// TLS, ALPN decides. An HTTP/2 request that is not application/grpc goes to the HTTP handlers.
// There are limits against abuse: for rapid resets, floods of PING, SETTINGS and CONTINUATION
// frames, unfinished handshakes, and clients that do not read.
//
// Ownership: shares the router; borrows the loops of its connections. Call Drain() before
//   destroying the server.
// Thread: any; handlers and callbacks on the connections' loops.
// Source: grpc PROTOCOL-HTTP2.md; grpc-go's server for texts and keepalive policy.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "foundation/base/result.h"
#include "foundation/http/http_server.h"
#include "foundation/net/connection.h"
#include "server/budget/client_memory.h"
#include "server/rpc/held_memory.h"
#include "server/rpc/router.h"

namespace quorate::server::rpc {

struct ServerOptions {
  // Largest request message; in etcd --max-request-bytes + 512 KiB. A larger one gets
  // ResourceExhausted.
  std::size_t message_bytes_max = 1572864 + 512 * 1024;
  std::uint32_t concurrent_streams_max = 0xffffffff;  // per connection, --max-concurrent-streams
  // --grpc-keepalive-min-time.
  std::chrono::milliseconds keepalive_min_time = std::chrono::seconds(5);
  // --grpc-keepalive-interval; 0: never ping.
  std::chrono::milliseconds keepalive_interval = std::chrono::hours(2);
  // --grpc-keepalive-timeout; 0: never ping.
  std::chrono::milliseconds keepalive_timeout = std::chrono::seconds(20);
  // How long a new connection may take to send its first bytes, with TLS after the handshake.
  std::chrono::milliseconds preface_timeout = std::chrono::seconds(10);
  // Limit for one answer, as in etcd. A larger one is refused with ResourceExhausted.
  std::size_t answer_bytes_max = 0x7fffffff;
  budget::ClientMemory memory;
  std::chrono::milliseconds stall_timeout = kStallTimeout;  // see HeldMemory
  // Limits for cancelled calls (reset_limit.h): a bucket of this size, and its refill per second.
  std::uint64_t resets_burst = 10000;
  std::uint64_t resets_per_second = 1000;
  // false: HTTP/1.1 only (--listen-client-http-urls, --listen-metrics-urls).
  bool serve_grpc = true;
  bool serve_http = true;  // false: gRPC only
  // Measures how long calls take (--metrics=extensive), which reads the clock twice for each call.
  bool time_calls = false;
  http::HttpServerOptions http;
};

Status Validate(const ServerOptions& options);

// Counts since the start, readable at any time.
struct ServerCounters {
  std::atomic<std::uint64_t> received_bytes{
      0};  // gRPC messages, as etcd_network_client_grpc_received_bytes_total
  std::atomic<std::uint64_t> sent_bytes{0};
  std::atomic<std::uint64_t> calls{0};
  std::atomic<std::uint64_t> stalled_calls{0};  // that were reset
  std::atomic<std::int64_t> streams_open{0};
};

class Server {
 public:
  Server(ServerOptions options, std::shared_ptr<const Router> router);
  ~Server();
  Server(const Server&) = delete;
  Server& operator=(const Server&) = delete;

  // For Listener::Start. Call on the connection's loop.
  void Accept(std::shared_ptr<net::Connection> connection);

  // Asks the clients to make their next calls elsewhere.
  void BeginDrain();
  // Returns when no call can begin any more and the running ones have ended, or at the deadline.
  // Endless calls stay open. REQUIRES: BeginDrain(); not called on a loop of the connections.
  void AwaitCalls(std::chrono::steady_clock::time_point deadline);
  // Sends GOAWAY on all connections, lets calls in flight finish within `patience`, then closes
  // everything. Blocks. REQUIRES: not called on a loop of the connections.
  void Drain(std::chrono::milliseconds patience);

  // These move clients to other servers while this one stays open. None of them blocks.
  //
  // Switching it off asks clients to make their next call on a new connection, with a GOAWAY or
  // "Connection: close". Running calls and streams go on, and are delivered to their last byte.
  void SetKeepAlive(bool enabled);
  // While it is on, an HTTP/2 connection gets a GOAWAY with its first Unavailable, and a new one is
  // accepted after a short delay. That limits the rate of a client's retries.
  void SetShedding(bool enabled);

  const ServerCounters& counters() const;
  const Router& router() const;  // also holds the counters of each method
  std::size_t connection_count() const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace quorate::server::rpc
