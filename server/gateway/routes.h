// Routes: which gRPC method answers which path of the gateway.
//
// Thread: any.
// Source: etcd api/etcdserverpb/gw and server/etcdserver/api (the paths).
#pragma once

#include <google/protobuf/descriptor.h>

#include <string_view>

namespace quorate::server::gateway {

struct Route {
  std::string_view path;    // "/v3/kv/put"
  std::string_view method;  // "/etcdserverpb.KV/Put"
  // Its messages, and whether its client sends a stream of them.
  const google::protobuf::MethodDescriptor* type;
};

// Null: etcd has no such path. The route itself is static data.
const Route* FindRoute(std::string_view path);

}  // namespace quorate::server::gateway
