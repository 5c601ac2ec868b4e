// QuotaReport: the usage of the prefixes that have a quota, for the Diagnostics service and the
// metrics.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>

#include "proto/diagnostics.pb.h"
#include "server/api/context.h"
#include "server/api/exposition.h"

namespace quorate::server::api {

// Lists the fullest `limit` prefixes.
quoratepb::QuotasResponse ReportQuotas(const State& state, std::size_t limit);
void CollectQuotas(const State& state, Exposition& out);

}  // namespace quorate::server::api
