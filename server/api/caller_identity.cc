#include "server/api/caller_identity.h"

#include "foundation/base/log.h"
#include "server/apply/auth_requests.h"

namespace quorate::server::api {
namespace {

auth::Credentials CertificateCredentials(const Context& context,
                                         const std::optional<tls::TlsPeer>& tls) {
  auth::Credentials credentials;
  if (context.limits.client_cert_auth && tls && tls->verified)
    credentials.common_name = tls->common_name;
  return credentials;
}

}  // namespace

auth::Credentials CredentialsOf(const Context& context, const rpc::Call& call) {
  auth::Credentials credentials = CertificateCredentials(context, call.tls());
  if (call.has_metadata("token")) {
    credentials.token = call.metadata("token");
  } else if (call.has_metadata("authorization")) {
    credentials.token = call.metadata("authorization");
  }
  credentials.from_gateway = call.has_metadata("grpcgateway-accept");
  return credentials;
}

Status CheckAdmitted(const Context& context, const std::optional<tls::TlsPeer>& tls) {
  const bool lacks_certificate = context.limits.client_cert_optional && tls && !tls->verified;
  if (!lacks_certificate || context.tokens->enabled()) return {};
  return CertificateRequired();
}

Error CertificateRequired() {
  return Error{Code::kUnavailable,
               "a client certificate is required until authentication is enabled"};
}

Result<auth::Caller> Identify(const Context& context, const rpc::Call& call) {
  if (!context.tokens->enabled()) {
    TRY(CheckAdmitted(context, call.tls()));
    return auth::Caller{};
  }
  const auth::Credentials credentials = CredentialsOf(context, call);
  auto caller = context.tokens->Identify(credentials);
  if (caller.ok()) call.NoteUser(caller->user);
  if (caller.ok() || !credentials.token) return caller;
  context.usage->bad_tokens.Write(net::EventLoop::Now(), log::Level::kWarn, "invalid auth token",
                                  {{"token-fingerprint", auth::Fingerprint(*credentials.token)}});
  return caller;
}

Result<auth::Caller> Reidentify(const State& state, const rpc::Call& call,
                                const Result<auth::Caller>& before) {
  if (!state.tokens->enabled()) return auth::Caller{};
  return state.tokens->Reidentify(CredentialsOf(state, call), before);
}

budget::Client ClientOf(std::string_view user, const rpc::Call& call) {
  return budget::MakeClient(user, call.remote_address());
}

std::string FindUser(const Context& context, std::string_view token,
                     const std::optional<tls::TlsPeer>& tls) {
  if (!context.tokens->enabled()) return "";
  auth::Credentials credentials = CertificateCredentials(context, tls);
  if (!token.empty()) credentials.token = token;
  const auto caller = context.tokens->Identify(credentials);
  return caller.ok() ? caller->user : "";
}

Status CheckAuthenticated(const Context& context, const rpc::Call& call) {
  if (!context.tokens->enabled()) return {};
  return context.tokens->CheckUser(TRY(Identify(context, call)));
}

Status CheckKnownClient(const Context& context, const rpc::Call& call) {
  if (!context.tokens->enabled()) return {};
  const auth::Caller caller = TRY(Identify(context, call));
  const auth::Credentials credentials = CredentialsOf(context, call);
  if (credentials.common_name && !credentials.token) return {};
  return context.tokens->CheckUser(caller);
}

Result<auth::Caller> CheckLeases(const State& state, const rpc::Call& call,
                                 const Result<auth::Caller>& known, auth::Access access,
                                 std::span<const LeaseId> leases) {
  if (!state.tokens->enabled()) return auth::Caller{};
  const auth::Caller caller = TRY(Reidentify(state, call, known));
  TRY(state.tokens->CheckUser(caller));
  auth::Caller checked{caller.user, state.auth_store().revision()};
  if (state.auth_store().CheckRoot(caller).ok()) return checked;
  const auth::LeaseKeys keys = apply::KeysOfLeases(*state.lessor);
  for (const LeaseId lease : leases) {
    TRY(auth::CheckLease(state.auth_store(), caller, access, lease, keys));
  }
  return checked;
}

}  // namespace quorate::server::api
