// LeaseService: etcdserverpb.Lease.
//
// Granting and revoking go through the log. Only the leader renews a lease and knows its remaining
// time, both from memory. Every other member asks the leader over the peer port (lease_renewal.h,
// POST /leases/internal), as in etcd.
#pragma once

#include <functional>
#include <string>

#include "server/api/admission/leader_watch.h"
#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterLease(rpc::Router& router, const Context& context, LeaderWatch& leader_watch,
                   std::chrono::nanoseconds request_timeout = std::chrono::seconds(7));

// The leader's side of a peer path: the body of the answer, or an error. kNotFound becomes
// HTTP 404; "not a primary lessor" means that another member leads. `done` is called on the
// raft+apply loop.
using PeerAnswer = std::function<void(Result<std::string>)>;
// `query`: that of FollowerQuery (lease_renewal.h), or empty.
void AnswerPeerTimeToLive(const Context& context, std::string_view query, std::string_view body,
                          PeerAnswer done);

}  // namespace quorate::server::api
