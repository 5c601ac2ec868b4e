// AuthRequests: authorizes entries, and applies the requests of etcd's Auth service.
//
// Thread: the raft+apply loop.
#pragma once

#include "foundation/base/result.h"
#include "server/apply/answer.h"
#include "server/apply/dispatch.h"
#include "server/apply/state.h"
#include "server/auth/request_check.h"
#include "server/lease/lessor.h"

namespace quorate::server::apply {

// Whether the user in the entry's header may make this request now. Ok while authentication is off.
Status CheckCaller(const Request& request, const State& state);

// Changes or reads users and roles, or issues a token. REQUIRES: the request's field is one of the
// Auth service.
Result<Reply> ApplyAuthRequest(const Request& request, State& state);

// For the checks that depend on the keys of a lease. Borrows the lessor.
auth::LeaseKeys KeysOfLeases(const lease::Lessor& lessor);

}  // namespace quorate::server::apply
