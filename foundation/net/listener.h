// Listener: accepts connections on one address and distributes them over several loops.
//
// Bind() takes the address at once, so that a port in use is noticed before anything else happens.
// No connection is accepted before Start(). Connections go to the loops in turn. A TLS handshake
// must end within handshake_timeout. It takes some milliseconds of a loop's time, by default of the
// connection's own loop.
//
// Ownership: borrows the loops, which must outlive the listener.
// Thread: any.
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/net/connection.h"
#include "foundation/net/endpoint.h"
#include "foundation/tls/tls.h"

namespace quorate::net {

struct ListenOptions {
  // A host name is looked up once, in Bind. An empty host, 0.0.0.0 and :: mean all IPv4 and IPv6
  // addresses.
  Endpoint endpoint;
  bool reuse_port = false;              // sets SO_REUSEPORT: several processes may share the port
  std::shared_ptr<tls::TlsServer> tls;  // required when endpoint.tls
  // With endpoint.tls: a client that does not begin with a TLS handshake is served in plaintext.
  // This is for an http:// and an https:// URL with the same address, which etcd serves too.
  bool plain_too = false;
  // How many connections may be open at a time; further ones wait in the kernel's backlog. 0: no
  // limit.
  std::size_t connections_max = 0;
  // The count that the limit applies to, for listeners that share one. Null: this listener's own.
  std::shared_ptr<std::atomic<std::size_t>> open_connections;
  std::chrono::milliseconds handshake_timeout = std::chrono::seconds(10);
  // How much the kernel queues for a connection beyond the bytes in flight (TCP_NOTSENT_LOWAT).
  // 0: its default of several megabytes.
  int kernel_unsent_bytes = 0;
  // Loops for the TLS handshakes, in turn. A connection moves to its own loop afterwards, so that a
  // flood of handshakes does not delay what that loop does. Empty: handshakes run there too.
  std::vector<EventLoop*> handshake_loops;
  // Called when a handshake has failed, with the client's address, the server name that it asked
  // for (SNI), and the reason. Null: a warning is logged.
  std::function<void(const std::string& remote, const std::string& server_name, const Error&)>
      on_rejected;
};

class Listener {
 public:
  // Errors: AlreadyExists `listen tcp 127.0.0.1:2379: bind: address already in use`; Unavailable
  //   for other failures.
  static Result<std::unique_ptr<Listener>> Bind(std::vector<EventLoop*> loops,
                                                ListenOptions options);
  ~Listener();  // calls Stop()

  // Begins to accept. `accept` is called on the new connection's own loop, after the TLS handshake
  // and before reading starts.
  void Start(std::function<void(std::shared_ptr<Connection>)> accept);
  // Closes the listening socket; open connections stay open. Waits until `accept` is not running
  // and will not be called any more.
  void Stop();
  // First accepts the connections that wait in the kernel, whose clients may have sent a request.
  void StopAfterBacklog();

  const Endpoint& local() const;  // with the port that the system has chosen
  bool plain_too() const;         // as in the options

 private:
  struct Impl;
  explicit Listener(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace quorate::net
