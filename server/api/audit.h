// Audit: gives calls, and the changes that a member makes by itself, to the audit log.
//
// api::Gate does so for every unary call. A streaming method does it itself.
//
// Thread: any.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "server/api/context.h"
#include "server/audit/audit_log.h"
#include "server/auth/caller.h"

namespace quorate::server::api {

// Whether metrics and the audit log name keys. Both have readers who may not read the keys.
bool ShowsKeyNames(const Context& context);

audit::Caller AuditCallerOf(std::string_view user, const std::optional<tls::TlsPeer>& tls,
                            std::string_view address);

// Logs the call if it was denied, or has changed something that is audited.
void Audit(const Context& context, const audit::Caller& caller, const audit::Exchange& exchange);
// The same for one request of a stream.
void Audit(const Context& context, const rpc::Call& stream, const Result<auth::Caller>& caller,
           const Status& result, std::string_view request = {});

// Returns `done` for the proposal of a request that no client has asked for.
node::Node::Answer AuditOwnRequest(const Context& context, std::string_view path,
                                   std::string request, node::Node::Answer done);

}  // namespace quorate::server::api
