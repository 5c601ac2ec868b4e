// RangeStream: KV/RangeStream of etcd 3.7: a range in many messages, for ranges of any length.
//
// Merged, the messages equal the Range response at the revision at which the first one was read.
// All have rows; the last one also has the header, `more` and the count. A page of rows is read
// only when the client has consumed most of the earlier ones, and nothing is held between two
// pages. So a slow client costs little memory, and delays no compaction; but if a compaction
// removes the revision meanwhile, the stream ends with etcd's error for that.
//
// A range with a sort target other than the key is sent as one message, within the limits of Range.
//
// Thread: net-N for the request; the rest on the raft+apply loop.
// Source: etcd 3.7 server/etcdserver/v3_server.go (rangeStream), api/v3rpc/key.go (checks).
#pragma once

#include "server/api/admission/gate.h"
#include "server/api/context.h"

namespace quorate::server::api {

void RangeStream(const Context& context, const StreamPtr& stream);

}  // namespace quorate::server::api
