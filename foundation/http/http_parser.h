// HttpParser: parses one HTTP/1.1 message by means of Boost.Beast.
//
// Only net's .cc files include this. The bytes may come in pieces of any size: unfinished parts are
// kept.
//
// Thread: its connection's loop.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/http/http.h"

namespace quorate::http {

class HttpParser {
 public:
  virtual ~HttpParser() = default;

  // Removes from the front of `input` the bytes that belong to this message. Stops once after the
  // head, so that the caller can decide about the body, and again at the end of the message.
  // Errors: InvalidArgument when it is not HTTP, ResourceExhausted when the head is too large.
  virtual Status Parse(std::string& input) = 0;
  // Must be called when the connection has ended: completes a body whose length is given by that
  // end. Errors: Unavailable when the message is incomplete.
  virtual Status End() = 0;

  virtual bool head_done() const = 0;
  virtual bool done() const = 0;
  virtual bool keep_alive() const = 0;
  virtual bool http_1_0() const = 0;

  // Sets the function that gets the bytes of the body. Call it before parsing beyond the head.
  virtual void OnBody(std::function<void(std::string_view)> body) = 0;
};

class HttpRequestParser : public HttpParser {
 public:
  static std::unique_ptr<HttpRequestParser> Make(std::size_t header_bytes_max);
  virtual const HttpRequest& request() const = 0;  // complete once head_done()
};

class HttpResponseParser : public HttpParser {
 public:
  // no_body: the request was HEAD, so the answer has no body.
  static std::unique_ptr<HttpResponseParser> Make(std::size_t header_bytes_max, bool no_body);
  virtual const HttpResponse& response() const = 0;
};

}  // namespace quorate::http
