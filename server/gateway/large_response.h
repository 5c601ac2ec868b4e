// LargeAnswer: sends a long body as fast as the client reads it.
//
// The body is handed to the connection in pieces. A connection closes when too many bytes wait in
// it (http::HttpServerOptions), and such a body could be longer than that. A client that takes no
// piece for a minute is disconnected.
//
// Thread: the loop of the exchange.
#pragma once

#include <memory>
#include <string>

#include "foundation/http/http.h"
#include "foundation/http/http_server.h"

namespace quorate::server::gateway {

void SendLargeResponse(std::shared_ptr<http::HttpExchange> exchange, http::HttpResponse response);

}  // namespace quorate::server::gateway
