// UnaryCall: calls a unary method for an HTTP request, and answers with its response as JSON.
//
// Thread: the loop of the exchange.
#pragma once

#include <string>

#include "server/gateway/http_call.h"
#include "server/rpc/router.h"

namespace quorate::server::gateway {

// request: the encoded message.
void CallUnary(CallStart start, const rpc::UnaryHandler& handler, std::string request);

}  // namespace quorate::server::gateway
