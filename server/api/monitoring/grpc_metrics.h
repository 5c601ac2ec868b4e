// GrpcMetrics: counts of client calls and their status codes, with go-grpc-prometheus' names.
#pragma once

#include "server/api/exposition.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

// Every method has a series for every code from the start. A series that began with its first error
// would hide that error from a rate.
void CollectGrpc(const rpc::Router& router, Exposition& out);

}  // namespace quorate::server::api
