// StreamCall: opens a stream for an HTTP request. Each message that the method sends is a line:
// {"result":{...}}, and an error is the last line: {"error":{...}}.
//
// The end of the connection cancels the stream.
//
// Thread: the loop of the exchange.
#pragma once

#include <cstddef>
#include <string>

#include "server/gateway/http_call.h"
#include "server/rpc/router.h"

namespace quorate::server::gateway {

// For a method whose client sends one message.
void CallServerStream(CallStart start, const rpc::StreamHandler& handler, std::string request);

// StreamLimits: bounds for each message of a client that sends many.
struct StreamLimits {
  std::size_t json_bytes_max;
  std::size_t message_bytes_max;
};
// For a method whose client sends a stream too: the values of the request's body. If the first is
// invalid, the client gets the error; a later invalid one only closes the client's side of the
// stream, as in etcd.
void CallBidiStream(CallStart start, const rpc::StreamHandler& handler, const StreamLimits& limits);

}  // namespace quorate::server::gateway
