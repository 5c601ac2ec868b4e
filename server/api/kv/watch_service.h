// WatchService: etcdserverpb.Watch, one stream with many watchers.
//
// The stream's messages arrive on the loop of its connection and go to the hub on the raft+apply
// loop. The hub's responses are encoded there once and are sent from the connection's loop. When a
// client does not read, its stream fills up; then the hub lets its watchers fall behind and catch
// up later.
#pragma once

#include "server/api/admission/leader_watch.h"
#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterWatch(rpc::Router& router, const Context& context, LeaderWatch& leader_watch);

}  // namespace quorate::server::api
