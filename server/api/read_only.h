// CheckReadOnly: what a member with --quorate-read-only refuses.
//
// Keys and leases stay as they are, whoever asks. Members, users, alarms and the length of the
// history can be changed by the operator alone, whose calls have the metadata `quorate-operator`:
// it has to replace a member whose node is drained, for example. This guards against mistakes.
// Authentication decides as ever which user may do what.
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

}  // namespace quorate::server::api
