// ElectionService: v3electionpb.Election, server-side elections for clients without a concurrency
// library.
//
// An election is a queue (server/queue): the client at its front is the leader, and the value of
// its key is what it proclaims. Campaign waits until the client leads; it holds no thread.
#pragma once

#include "server/api/admission/leader_watch.h"
#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterElection(rpc::Router& router, const Context& context, LeaderWatch& leader_watch);

}  // namespace quorate::server::api
