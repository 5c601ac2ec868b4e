// KeepAliveStream: Lease/LeaseKeepAlive. Renewals run at the same time, and are answered in order.
//
// Thread: net-N for the requests; the rest on the raft+apply loop.
#pragma once

#include "server/api/admission/gate.h"
#include "server/api/admission/leader_watch.h"
#include "server/api/context.h"
#include "server/api/coordination/renewal_forwarder.h"

namespace quorate::server::api {

void ServeKeepAlives(const Context& context, LeaderWatch& leader_watch, RenewalForwarder& forwarder,
                     const StreamPtr& stream);

}  // namespace quorate::server::api
