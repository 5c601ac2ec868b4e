// Asker: the user who makes a call, and the checks of calls that are no log entries.
//
// A handler asks for the user where etcd does, which is after etcd's checks of the request itself.
// api::Gate has waited before if the call's token is so new that this member did not know it yet.
//
// Errors: etcd's texts and codes. While authentication is off, nothing is refused, and no check
//   costs more than a look at one flag.
// Source: etcd server/auth/store.go (behaviour).
#pragma once

#include <memory>
#include <utility>

#include "foundation/base/result.h"
#include "server/api/context.h"
#include "server/auth/caller.h"
#include "server/auth/tokens.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

// What the call shows about its user. The texts belong to the call.
auth::Credentials CredentialsOf(const Context& context, const rpc::Call& call);

// Any thread, but a signed token takes a while. A call without a user is no error yet.
Result<auth::Caller> Identify(const Context& context, const rpc::Call& call);
// For a call that has waited since: what Identify would say now. Quick.
Result<auth::Caller> Reidentify(const State& state, const rpc::Call& call,
                                const Result<auth::Caller>& before);

// Whether the call names a user that exists.
Status CheckAuthenticated(const Context& context, const rpc::Call& call);

// Runs next() if the caller has the role root, and refuses the call otherwise. `next` runs at once
// while authentication is off, else on the raft+apply loop.
template <typename Next>
void RunIfRoot(const Context& context, const std::shared_ptr<rpc::UnaryCall>& call, Next next) {
  if (!context.tokens->enabled()) return next();
  auto caller = Identify(context, *call);
  if (!caller.ok()) return call->Fail(std::move(caller).error());
  context.OnLoop([call, caller = std::move(*caller), next = std::move(next)](const State& state) {
    Status allowed = state.auth_store().CheckRoot(caller);
    if (!allowed.ok()) return call->Fail(std::move(allowed).error());
    next();
  });
}

}  // namespace quorate::server::api
