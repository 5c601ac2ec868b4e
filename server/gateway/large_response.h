// LargeResponse: sends a long body as fast as the client reads it.
//
// The body is written in chunks, because a connection is closed when it buffers too many bytes
// (HttpServerOptions). A client that reads nothing for a minute is disconnected.
//
// Thread: the loop of the exchange.
#pragma once

#include <memory>
#include <string>

#include "foundation/http/http.h"
#include "foundation/http/http_server.h"
#include "server/budget/pool.h"

namespace quorate::server::gateway {

// `memory` is held until the end, and may be null.
void SendLargeResponse(std::shared_ptr<http::HttpExchange> exchange, http::HttpResponse response,
                       const budget::ReservationPtr& memory);

}  // namespace quorate::server::gateway
