// RefuseNeedlessPlaintext: rejects plaintext on the peer port once no member needs it.
//
// With --quorate-plaintext-peers, https:// peer URLs also accept plaintext, so that TLS can be
// enabled and disabled in a running cluster. Plaintext is allowed only while the member list
// contains an http:// peer URL. When the last one is gone, all members are configured for TLS, and
// a peer without a certificate is rejected. A member that has not applied that change yet learns of
// it when the others connect to it.
//
// Thread: made on main; the handler runs on the peer loop.
#pragma once

#include <string>

#include "foundation/http/http_server.h"
#include "server/membership/cluster.h"

namespace quorate::server::listeners {

// `first_members`: --initial-cluster, which applies until a new member has learned the member list
// from the log. Borrows the cluster.
http::HttpServer::Handler RefuseNeedlessPlaintext(http::HttpServer::Handler handler,
                                                  const membership::Cluster& cluster,
                                                  const std::string& first_members);

}  // namespace quorate::server::listeners
