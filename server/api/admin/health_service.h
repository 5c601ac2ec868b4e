// HealthService: grpc.health.v1.Health, the health checks of gRPC.
//
// As in etcd, the only service name is "", and it is SERVING except while the member drains its
// clients. etcd can be configured to stop serving during defragmentation, but Quorate's Defragment
// blocks no requests. /health and /readyz (health.h) say more about a member.
#pragma once

#include "server/api/admission/leader_watch.h"
#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterGrpcHealth(rpc::Router& router, const Context& context, LeaderWatch& leader_watch);

}  // namespace quorate::server::api
