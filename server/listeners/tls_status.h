// TlsStatus: adds the state of this member's certificates, and its TLS and plaintext clients, to
// /metrics and /quorate/status.
//
// The api library renders these endpoints but knows nothing about certificates, so its responses
// pass through here on their way to the client. docs/reference/ lists the fields and metrics.
//
// Thread: Serve on main, before the router is used. The files are checked on the loop of the
//   client's connection.
#pragma once

#include <memory>

#include "server/listeners/client_tracker.h"
#include "server/listeners/member_tls.h"
#include "server/rpc/router.h"

namespace quorate::server::listeners {

// Serves the extended /metrics and /quorate/status, and the unchanged /version, on `router`.
// REQUIRES: `pages` has these three.
void ServeWithTls(rpc::Router& router, const std::shared_ptr<const rpc::Router>& pages,
                  const MemberTls& tls, const std::shared_ptr<ClientTracker>& client_tracker);

}  // namespace quorate::server::listeners
