// HttpServer: answers HTTP/1.1 requests; HttpExchange: one request and its answer.
//
// The handler is called when the head of a request has been read. It takes the body as a whole
// (ReadBody) or in pieces (StreamBody). It answers as a whole (Respond) or in pieces
// (StartResponse, Send, Finish). Pieces are sent in chunks, unless the head contains a
// Content-Length; such an answer need not end, as the streams between members show. The requests of
// one connection are answered one after another. The server stops reading while the handler does
// not want the body, and while an answer is not finished.
//
// After StartResponse with status 101, the connection is no longer HTTP: StreamBody gets all
// further bytes as they are, Send writes them as they are, and Finish closes it.
//
// Ownership: exchanges are shared. If the last reference to an exchange goes away without an
//   answer, the client gets status 500. The server must outlive its connections: call Drain first.
// Thread: the handler and all callbacks run on the loop of the connection. Respond, StartResponse,
//   Send, Finish and Abort: any; their order is kept.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/http/http.h"
#include "foundation/net/connection.h"

namespace quorate::http {

struct HttpServerOptions {
  std::size_t header_bytes_max = 1 << 20;  // a larger head gets status 431
  // From the first byte of a head, or from accepting the connection.
  std::chrono::milliseconds header_timeout = std::chrono::seconds(20);
  std::chrono::milliseconds idle_timeout = std::chrono::minutes(5);  // between requests
  // The connection is closed when the handler wants a body and no byte of the body comes for this
  // time. It may take up to twice as long.
  std::chrono::milliseconds body_timeout = std::chrono::seconds(60);
  // The connection is closed when more bytes than this wait for the client to read them.
  std::size_t output_bytes_max = 64 << 20;
};

class HttpExchange {
 public:
  virtual ~HttpExchange() = default;

  virtual const HttpRequest& request() const = 0;  // without the body
  virtual const net::Connection& connection() const = 0;
  virtual net::EventLoop& loop() = 0;

  // Collects the body. ResourceExhausted `http: request body too large` when it is longer than
  // bytes_max. Call once, on the loop.
  virtual void ReadBody(std::size_t bytes_max, std::function<void(Result<std::string>)> done) = 0;
  // Calls `data` for each piece of the body, and done(ok) after the last byte. If `data` returns
  // false, the body pauses until ResumeBody.
  virtual void StreamBody(std::function<bool(std::string_view)> data,
                          std::function<void(Status)> done) = 0;
  virtual void ResumeBody() = 0;  // any thread

  virtual void Respond(HttpResponse response) = 0;
  virtual void StartResponse(int status, Headers headers) = 0;
  virtual void Send(std::string bytes) = 0;
  virtual void Finish() = 0;
  // Closes the connection without finishing the answer, so that the client sees an error.
  virtual void Abort() = 0;

  // How many bytes of the answer the socket has not taken yet. Loop only.
  virtual std::size_t buffered_bytes() const = 0;
  virtual void OnDrained(std::function<void()> drained) = 0;
  // `cancelled` is called once, on the loop, if the connection ends before the answer does.
  virtual void OnCancel(std::function<void()> cancelled) = 0;
  // The answer may never come or end, so a server that stops does not wait for it. Loop only.
  virtual void MarkEndless() = 0;
};

class HttpServer {
 public:
  using Handler = std::function<void(std::shared_ptr<HttpExchange>)>;

  HttpServer(HttpServerOptions options, Handler handler);
  ~HttpServer();  // closes all remaining connections
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  // Takes over a connection. If some bytes have already been read from it, they are passed too.
  // Call on the loop of the connection.
  void Serve(std::shared_ptr<net::Connection> connection, std::string_view already_read = {});

  // While it is off, each connection is closed after its next response, which says so. No request
  // is interrupted. Any thread.
  void SetKeepAlive(bool enabled);

  // Refuses new connections, and closes idle ones now and busy ones after their answer. Any thread.
  void BeginDrain();
  // Whether a request that is not endless awaits its answer. Blocks. REQUIRES: as for Drain.
  bool HasRunningRequests() const;
  // Closes idle connections now, busy ones after their answer, and all that remain after
  // `patience`. Blocks. REQUIRES: not called on a loop of the connections.
  void Drain(std::chrono::milliseconds patience);
  std::size_t connection_count() const;

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace quorate::http
