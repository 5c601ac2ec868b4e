// GrpcMetrics: counts of client calls and their status codes, with go-grpc-prometheus' names.
#pragma once

#include <cstdint>

#include "server/api/exposition.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

enum class GrpcSeries : std::uint8_t {
  kAll,   // every method with every status code, as in etcd
  kUsed,  // only the methods and errors that have occurred: /metrics?grpc=used
};

// By default, every method has a series for every code from the start. A series that began with its
// first error would hide that error from a rate.
void CollectGrpc(const rpc::Router& router, GrpcSeries series, Exposition& out);

}  // namespace quorate::server::api
