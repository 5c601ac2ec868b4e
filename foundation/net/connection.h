// Connection: an open byte stream to another process, over TCP or a unix socket, plain or TLS.
//
// Reading: after Start(), the handler is called with bytes as they arrive, up to 64 KiB at a time,
// until PauseReading(). Writing: Write() queues bytes, and at the end of the loop's turn everything
// queued goes out in one system call. buffered_bytes() tells how much the socket has not taken yet;
// a sender should stop when this is too much.
//
// Invariants: after OnClosed there is no other callback, and Write does nothing.
// Ownership: shared; an open connection keeps itself alive. The handler must exist until OnClosed,
//   or call Detach() before.
// Thread: its loop only.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/net/endpoint.h"
#include "foundation/net/event_loop.h"
#include "foundation/tls/tls.h"

namespace quorate::net {

class ConnectionHandler {
 public:
  virtual ~ConnectionHandler() = default;
  // The view is valid only during the call. The handler may close the connection or pause reading.
  virtual void OnData(std::string_view bytes) = 0;
  // Everything written has gone to the socket, so this is the time to write more.
  virtual void OnDrained() {}
  // The other side will send no more, but may still read. Returning true keeps the connection open
  // for writing, until the handler closes it.
  virtual bool OnEndOfInput() { return false; }
  // Called once. The reason is kCancelled "closed" after our own Close, and kUnavailable "EOF" when
  // the other side closed the connection in order.
  virtual void OnClosed(const Error& reason) = 0;
};

class Connection : public std::enable_shared_from_this<Connection> {
 public:
  virtual ~Connection() = default;

  virtual void Start(ConnectionHandler* handler) = 0;
  // Ends all callbacks until the next Start.
  virtual void Detach() = 0;

  virtual void Write(std::string_view bytes) = 0;             // copied
  virtual void Write(std::string bytes, std::nullptr_t) = 0;  // moved; for large buffers
  // `owner` keeps them alive.
  virtual void Write(std::shared_ptr<const void> owner, std::string_view bytes) = 0;
  void WriteOwned(std::string bytes) { Write(std::move(bytes), nullptr); }
  virtual std::size_t buffered_bytes() const = 0;

  virtual void PauseReading() = 0;
  virtual void ResumeReading() = 0;

  // Sends the queued bytes for at most `patience`, then closes.
  virtual void CloseWhenFlushed(std::chrono::milliseconds patience = std::chrono::seconds(5)) = 0;
  // Closes at once. OnClosed is called later, from the loop.
  virtual void Close() = 0;
  virtual bool closed() const = 0;

  virtual EventLoop& loop() = 0;
  virtual const std::string& remote_address() const = 0;  // "10.0.0.7:41022"; "@" for a unix socket
  virtual const std::string& local_address() const = 0;
  virtual const std::optional<tls::TlsPeer>& tls() const = 0;  // nullopt: plaintext
};

struct DialOptions {
  Endpoint endpoint;
  std::shared_ptr<tls::TlsClient> tls;  // required when endpoint.tls
  // For name lookup, connecting and TLS handshake together.
  std::chrono::milliseconds timeout = std::chrono::seconds(5);
};

// Connects to the endpoint, then calls `done` on the loop. The name is looked up every time (off
// the loop), and its addresses are tried in turn.
// Errors: NotFound when the name has no address; Unavailable `dial tcp HOST:PORT: connect:
//   connection refused`; DeadlineExceeded `dial tcp ...: i/o timeout`; Unknown for other failures
//   to connect.
// Thread: any.
void Dial(EventLoop& loop, DialOptions options,
          std::function<void(Result<std::shared_ptr<Connection>>)> done);

}  // namespace quorate::net
