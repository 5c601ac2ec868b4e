// HttpClient: sends HTTP/1.1 requests, with streamed bodies if needed; HttpCall: one such request.
//
// Host names are looked up for every new connection. When an answer has ended in order, its
// connection is kept for a short while, for further requests to the same endpoint. If a kept
// connection fails before the first byte of an answer, the request is repeated once on a new
// connection, unless its body is streamed.
//
// Ownership: a call keeps itself alive until it ends. Destroying the client cancels all its calls.
// Thread: Start, Fetch, Send, FinishBody and Cancel: any. Callbacks come on the client's loop,
//   where the last reference to a call must also be released.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/http/http.h"
#include "foundation/net/connection.h"

namespace quorate::http {

struct HttpClientOptions {
  std::shared_ptr<tls::TlsClient> tls;  // needed for endpoints with tls
  std::chrono::milliseconds dial_timeout = std::chrono::seconds(5);
  std::size_t idle_connections_max = 8;  // per endpoint
  std::chrono::milliseconds idle_timeout = std::chrono::seconds(30);
  std::size_t header_bytes_max = 1 << 20;
};

struct HttpCallOptions {
  // The body is given by Send and FinishBody. It is sent in chunks, or unchanged if the headers
  // contain Content-Length.
  bool stream_body = false;
  // From connecting to the last byte of the answer.
  std::optional<std::chrono::milliseconds> total_timeout;
  // From sending the request to the end of the answer's head.
  std::optional<std::chrono::milliseconds> head_timeout;
  std::optional<std::chrono::milliseconds> read_timeout;  // between two pieces of the answer
};

struct HttpCallEvents {
  std::function<void(const HttpResponse& head)> on_head;  // status and headers; the body is empty
  std::function<void(std::string_view)> on_data;          // the view is valid only during the call
  std::function<void(Status)> on_end;                     // called exactly once, as the last of all
  // Everything sent so far has gone to the socket.
  std::function<void()> on_drained;
};

class HttpCall {
 public:
  virtual ~HttpCall() = default;
  virtual void Send(std::string bytes) = 0;
  virtual void FinishBody() = 0;
  // Ends the call. on_end(kCancelled) follows, unless the call has ended already.
  virtual void Cancel() = 0;
  // Stops reading the answer from the socket. Loop only.
  virtual void PauseReading() = 0;
  virtual void ResumeReading() = 0;
  virtual std::size_t buffered_bytes() const = 0;  // loop only
};

class HttpClient {
 public:
  HttpClient(net::EventLoop& loop, HttpClientOptions options);
  ~HttpClient();
  HttpClient(const HttpClient&) = delete;
  HttpClient& operator=(const HttpClient&) = delete;

  std::shared_ptr<HttpCall> Start(const net::Endpoint& endpoint, HttpRequest request,
                                  HttpCallOptions options, HttpCallEvents events);

  // Sends one request and collects the whole answer. ResourceExhausted when its body is longer than
  // bytes_max.
  void Fetch(const net::Endpoint& endpoint, HttpRequest request, std::chrono::milliseconds timeout,
             std::size_t bytes_max, std::function<void(Result<HttpResponse>)> done);

 private:
  struct Impl;
  std::shared_ptr<Impl> impl_;
};

}  // namespace quorate::http
