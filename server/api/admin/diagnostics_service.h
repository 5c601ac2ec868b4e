// DiagnosticsService: Quorate's service for `quoratectl top` and `quoratectl log-level`
// (foundation/proto/diagnostics.proto), and etcd's pages /config/local/log and /debug/vars.
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterDiagnostics(rpc::Router& router, const Context& context);
void RegisterDebugPages(rpc::Router& router, const Context& context);

}  // namespace quorate::server::api
