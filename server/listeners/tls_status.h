// TlsStatus: adds the state of this member's certificates to /metrics and /quorate/status, and who
// connects with TLS and who without.
//
// The api room makes these pages and knows nothing of certificates. So their answers pass through
// here on their way to the client. docs/reference/status-endpoint.md lists the fields,
// docs/standalone/tls.md the metrics.
//
// Thread: Serve on main, before the router is used. The files are looked at on the loop of the
//   client's connection.
#pragma once

#include <memory>

#include "server/listeners/client_tracker.h"
#include "server/listeners/member_tls.h"
#include "server/rpc/router.h"

namespace quorate::server::listeners {

// Serves the completed /metrics and /quorate/status, and /version as it is, at `router`. REQUIRES:
// `pages` has these three.
void ServeWithTls(rpc::Router& router, const std::shared_ptr<const rpc::Router>& pages,
                  const MemberTls& tls, const std::shared_ptr<ClientTracker>& client_tracker);

}  // namespace quorate::server::listeners
