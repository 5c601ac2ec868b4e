// Handles: what handlers hold of an HTTP/2 stream: a UnaryCall, a Stream or an HttpExchange.
//
// If the last handle goes away without an answer, it answers with an error.
//
// Thread: as call.h and foundation/http/http_server.h say.
#pragma once

#include <memory>

#include "foundation/http/http_server.h"
#include "server/rpc/call.h"
#include "server/rpc/h2_stream.h"

namespace quorate::server::rpc {

std::shared_ptr<UnaryCall> MakeUnaryHandle(std::shared_ptr<H2Stream> stream);
std::shared_ptr<Stream> MakeStreamHandle(std::shared_ptr<H2Stream> stream);
std::shared_ptr<http::HttpExchange> MakeHttpHandle(std::shared_ptr<H2Stream> stream);

}  // namespace quorate::server::rpc
