// KvService: etcdserverpb.KV, the five calls that read and change keys.
//
// A put's bytes go from the client into the raft entry without being decoded into a message object,
// and a range is answered with bytes from the store. Long ranges are read in slices, so that a
// single reader cannot block the loop.
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterKv(rpc::Router& router, const Context& context);

}  // namespace quorate::server::api
