// TimingMetrics: etcd's metrics about the duration of disk writes, requests, compactions and
// snapshots, and about those that are running or were too slow.
#pragma once

#include "server/api/context.h"
#include "server/api/exposition.h"
#include "server/api/monitoring/counters.h"

namespace quorate::server::api {

// Any thread.
void CollectTimings(const Usage& usage, const Counters& counters, Exposition& out);
// The raft+apply loop.
void CollectApplyTimings(const Counters& counters, Exposition& out);

}  // namespace quorate::server::api
