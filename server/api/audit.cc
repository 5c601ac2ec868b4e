#include "server/api/audit.h"

#include <utility>

#include "foundation/base/etcd_errors.h"
#include "server/api/caller_identity.h"

namespace quorate::server::api {
namespace {

bool IsDenial(const Error& error) {
  return error.code == Code::kPermissionDenied || error.code == Code::kUnauthenticated ||
         error == errors::UserNameEmpty() || error == errors::AuthFailed() ||
         error == errors::AuthOldRevision() || error == CertificateRequired();
}

}  // namespace

bool ShowsKeyNames(const Context& context) {
  const bool keys_are_public = !context.tokens->enabled() && !context.limits.client_cert_auth;
  return context.limits.prefix_metrics.value_or(keys_are_public);
}

audit::Caller AuditCallerOf(std::string_view user, const std::optional<tls::TlsPeer>& tls,
                            std::string_view address) {
  const bool is_verified = tls && tls->verified;
  return {user, is_verified ? std::string_view(tls->common_name) : std::string_view(), address};
}

void Audit(const Context& context, const audit::Caller& caller, const audit::Exchange& exchange) {
  audit::AuditLog& log = context.usage->audit_log;
  if (!exchange.result.ok() && IsDenial(exchange.result.error())) {
    log.RecordDenial(net::EventLoop::Now(), caller, exchange, ShowsKeyNames(context));
  } else {
    log.RecordChanges(net::EventLoop::Now(), caller, exchange, ShowsKeyNames(context));
  }
}

void Audit(const Context& context, const rpc::Call& stream, const Result<auth::Caller>& caller,
           const Status& result, std::string_view request) {
  const std::string_view user = caller.ok() ? std::string_view(caller->user) : std::string_view();
  Audit(context, AuditCallerOf(user, stream.tls(), stream.remote_address()),
        {stream.path(), request, {}, result});
}

node::Node::Answer AuditOwnRequest(const Context& context, std::string_view path,
                                   std::string request, node::Node::Answer done) {
  return [&context, path = std::string(path), request = std::move(request),
          done = std::move(done)](Result<std::string> answer) {
    Audit(context, {}, {path, request, {}, answer.ok() ? Status() : Status(answer.error())});
    done(std::move(answer));
  };
}

}  // namespace quorate::server::api
