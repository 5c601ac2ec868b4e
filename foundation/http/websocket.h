// WebSocket: presents a WebSocket to a handler as a POST with a streamed body, as etcd does.
//
// The client's messages are the request's body, each followed by a newline; ReadBody returns only
// the first. Each line of the response is one text message, and its end closes the WebSocket. The
// response's status and headers are not sent.
//
// A browser cannot set headers. So the subprotocols "Bearer, TOKEN" become the Authorization
// header.
//
// Thread: as HttpExchange.
// Source: RFC 6455; etcd server/embed/serve.go (behaviour).
#pragma once

#include <cstddef>
#include <memory>

#include "foundation/http/http_server.h"

namespace quorate::http {

bool AsksForWebSocket(const HttpRequest& request);

// Completes the handshake. If it is invalid, responds with status 400 and returns null. Call it on
// the exchange's loop.
std::shared_ptr<HttpExchange> AcceptWebSocket(const std::shared_ptr<HttpExchange>& exchange,
                                              std::size_t message_bytes_max);

}  // namespace quorate::http
