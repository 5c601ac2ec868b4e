// CallerIdentity: identifies the user of a call, and authorizes calls that do not go through the
// log.
//
// A handler identifies the user at the same point as etcd, which is after validating the request.
// If the call's token is newer than this member's applied state, api::Gate has already waited.
//
// Errors: etcd's texts and codes. While authentication is off, nothing is rejected, and each check
//   only reads one flag.
// Source: etcd server/auth/store.go (behaviour).
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "foundation/base/result.h"
#include "server/api/context.h"
#include "server/auth/caller.h"
#include "server/auth/tokens.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

// The credentials of the call. The strings are borrowed from it.
auth::Credentials CredentialsOf(const Context& context, const rpc::Call& call);

// With --quorate-client-cert-optional, a password replaces the client certificate. So while
// authentication is off, a TLS client without a certificate is refused.
Status CheckAdmitted(const Context& context, const std::optional<tls::TlsPeer>& tls);
Error CertificateRequired();  // its error

// Any thread, but verifying a JWT is slow. A call without a user is not an error at this point.
Result<auth::Caller> Identify(const Context& context, const rpc::Call& call);
// Repeats Identify cheaply for a call that has been waiting.
Result<auth::Caller> Reidentify(const State& state, const rpc::Call& call,
                                const Result<auth::Caller>& before);

// Whose share of the memory and of the loop a call takes: its user's, or without one its host's.
budget::Client ClientOf(std::string_view user, const rpc::Call& call);
// For rpc::Router::IdentifyUsers.
std::string FindUser(const Context& context, std::string_view token,
                     const std::optional<tls::TlsPeer>& tls);

// Whether the call names a user that exists.
Status CheckAuthenticated(const Context& context, const rpc::Call& call);
// The same, but a call without a token needs only a verified certificate, whatever its name. Probes
// use the member's own certificate, and Patroni lists the members before it logs in.
Status CheckKnownClient(const Context& context, const rpc::Call& call);

// Whether the caller may read, or write, every key of these leases. `known` is the caller before
// the call waited; returns the caller as it was checked now. A signed token may be older: leases
// without keys need no rights, and etcd asks for none.
Result<auth::Caller> CheckLeases(const State& state, const rpc::Call& call,
                                 const Result<auth::Caller>& known, auth::Access access,
                                 std::span<const LeaseId> leases);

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
