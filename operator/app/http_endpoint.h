// HttpEndpoint: serves Health's answers on a port.
//
// Ownership: borrows the loop and Health; owns listener and connections.
// Thread: construct and destroy it outside the loop's thread.
#pragma once

#include <memory>
#include <string>

#include "foundation/base/result.h"
#include "foundation/http/http_server.h"
#include "foundation/net/event_loop.h"
#include "foundation/net/listener.h"
#include "operator/runtime/health.h"

namespace quorate::op::app {

class HttpEndpoint {
 public:
  // `address` is "host:port" or ":port"; with port 0 the system chooses one.
  static Result<std::unique_ptr<HttpEndpoint>> Start(net::EventLoop& loop,
                                                     const std::string& address,
                                                     const runtime::Health& health);
  ~HttpEndpoint();
  HttpEndpoint(const HttpEndpoint&) = delete;
  HttpEndpoint& operator=(const HttpEndpoint&) = delete;

  std::string address() const;  // with the port the system chose

 private:
  explicit HttpEndpoint(const runtime::Health& health);

  http::HttpServer server_;
  std::unique_ptr<net::Listener> listener_;
};

}  // namespace quorate::op::app
