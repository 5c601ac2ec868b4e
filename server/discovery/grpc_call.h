// GrpcCall: sends one unary gRPC request on a new connection.
//
// Startup makes only a few such requests, to another cluster. So no connections are pooled, and the
// server need not link gRPC C++ with its threads.
//
// Errors: the other server's code and text; those of net::Dial; DeadlineExceeded `context deadline
//   exceeded`; Unavailable when the other side does not speak gRPC.
// Thread: any.
// Source: grpc PROTOCOL-HTTP2.md.
#pragma once

#include <chrono>
#include <future>
#include <memory>
#include <string>

#include "foundation/base/result.h"
#include "foundation/net/endpoint.h"
#include "foundation/net/event_loop.h"
#include "foundation/tls/tls.h"

namespace quorate::server::discovery {

struct GrpcRequest {
  net::Endpoint endpoint;
  std::shared_ptr<tls::TlsClient> tls;  // needed if endpoint.tls
  std::string method;                   // "/etcdserverpb.KV/Range"
  std::string message;                  // encoded
  std::string token;                    // etcd's token of a user who has logged in; "": none
  std::chrono::milliseconds dial_timeout = std::chrono::seconds(2);
  // Counted from when the connection opens.
  std::chrono::milliseconds timeout = std::chrono::seconds(5);
};

// Returns the encoded response.
std::future<Result<std::string>> CallGrpc(net::EventLoop& loop, GrpcRequest request);

}  // namespace quorate::server::discovery
