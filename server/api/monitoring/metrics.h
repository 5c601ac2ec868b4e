// Metrics: GET /metrics in Prometheus' text format, under etcd's names.
//
// Nothing is counted twice. At a scrape, gauges are read from the objects that own the values.
// Counters and histograms that belong to no other room are in Counters, which app shares with the
// code that counts.
//
// Thread: Counters: any. At a scrape, values that belong to the raft+apply loop are read there, and
//   all others on the connection's loop.
#pragma once

#include <memory>

#include "server/api/context.h"
#include "server/api/monitoring/counters.h"
#include "server/api/monitoring/key_space.h"
#include "server/rpc/router.h"
#include "server/rpc/server.h"

namespace quorate::server::api {

// clients: the server of the client port, whose calls are part of the metrics.
void RegisterMetrics(rpc::Router& router, const Context& context, const Counters& counters,
                     const rpc::Server& clients, std::shared_ptr<PrefixMetrics> prefixes);

}  // namespace quorate::server::api
