// Reflection: gRPC's server reflection, v1 and v1alpha, for tools such as grpcurl.
//
// The descriptors have etcd's field types: a string that our .proto files declare as bytes
// (transcoder.h) is a string again. They are public, so the service needs no user.
//
// Source: grpc/reflection/v1/reflection.proto.
#pragma once

#include "server/rpc/router.h"

namespace quorate::server::gateway {

// Describes the services that the router has at the time of a request.
void RegisterReflection(rpc::Router& router);

}  // namespace quorate::server::gateway
