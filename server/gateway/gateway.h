// Gateway: etcd's JSON API, for clients that speak HTTP and no gRPC.
//
//   curl localhost:2379/v3/kv/put -d '{"key":"Zm9v","value":"YmFy"}'   # keys and values: base64
//   curl -N localhost:2379/v3/watch -d '{"create_request":{"key":"Zm9v"}}'
//
// Each path maps to a gRPC method (routes.cc). The request goes to the handler that is registered
// for that method, so all checks, limits and permissions are those of gRPC. A client may also
// upgrade to a WebSocket (foundation/http/websocket.h), which browsers need for watches.
//
// Bodies are JSON regardless of Content-Type. transcoder.h describes the format of messages,
// error_response.h that of errors, and stream_call.h that of streams.
//
// Thread: Register before the routers are used.
// Source: etcd server/embed/serve.go; grpc-gateway runtime (behaviour).
#pragma once

#include <cstddef>
#include <functional>

#include "server/budget/client_memory.h"
#include "server/gateway/endless_requests.h"
#include "server/rpc/router.h"

namespace quorate::server::gateway {

struct Options {
  // Limit for a request in protobuf's encoding, as rpc::ServerOptions has it. Its JSON may be eight
  // times as long.
  std::size_t message_bytes_max = 1572864 + 512 * 1024;
  bool time_calls = false;        // see rpc::ServerOptions
  budget::ClientMemory memory{};  // likewise
  // Whether client certificates identify the user of a gRPC call. The gateway ignores the common
  // name, so it rejects such clients, which would not get the permissions that they expect. Called
  // on any thread.
  std::function<bool()> certificates_name_users = [] { return false; };
  std::shared_ptr<EndlessRequests> endless = std::make_shared<EndlessRequests>();
};

// Serves the paths below /v3/ and /v3beta/ at `pages` with the methods of `methods`, which must
// outlive the last request.
void Register(rpc::Router& pages, const rpc::Router& methods, const Options& options);

}  // namespace quorate::server::gateway
