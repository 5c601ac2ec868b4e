// CheckReadOnly: what a member with --quorate-read-only refuses.
//
// No client can change keys or leases. Only the operator, whose calls carry the metadata
// `quorate-operator`, can change members, users and alarms or compact the history: for example, it
// has to replace a member whose node is drained. This protects against mistakes, not attackers.
// Authentication still decides which user may do what. Closing and reopening the cluster need no
// metadata.
//
// A method that this file does not know counts as a change of keys.
//
// Thread: any; the request is only read.
#pragma once

#include "foundation/base/result.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

// Errors: kFailedPrecondition if the call would change something that it may not.
Status CheckReadOnly(rpc::UnaryCall& call);

// A closed cluster refuses these calls too, although its alarm does not stop their log entries.
bool IsAuthChangeByClient(rpc::UnaryCall& call);

}  // namespace quorate::server::api
