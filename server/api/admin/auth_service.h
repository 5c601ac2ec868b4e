// AuthService: etcdserverpb.Auth: users, roles, and logging in.
//
// Every method goes through the log, also those that only show something, and each member checks
// there whether the caller may use it. The log never holds a password: a background thread checks
// or hashes it before the request is proposed. server/auth/README.md has the steps of a login.
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterAuth(rpc::Router& router, const Context& context);

}  // namespace quorate::server::api
