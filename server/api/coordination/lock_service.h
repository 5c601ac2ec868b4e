// LockService: v3lockpb.Lock, server-side locks for clients without a concurrency library.
//
// A lock is a queue (server/queue): the client at its front has the lock. A call of Lock waits
// until then; it holds no thread.
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterLock(rpc::Router& router, const Context& context);

}  // namespace quorate::server::api
