// LockService: v3lockpb.Lock, locks for clients that have no recipe of their own on KV and Lease.
//
// A lock is a queue (server/queue): the client at its front has the lock. A call of Lock waits
// until then; it holds no thread.
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterLock(rpc::Router& router, const Context& context);

}  // namespace quorate::server::api
