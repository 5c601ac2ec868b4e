// RefuseNeedlessPlaintext: guards the peer port while members may call there without TLS.
//
// With --quorate-plaintext-peers the https:// URLs for members take plaintext too, so that TLS can
// be switched on and off in a running cluster. A member may call without TLS only as long as the
// member list has an http:// URL for a member. When the last one is gone, everybody has been told
// to use TLS, and a caller without a certificate is refused. A member that has not heard of this
// yet is called by the others, and learns it from them.
//
// Thread: made on main; the handler runs on the peer loop.
#pragma once

#include <string>

#include "foundation/http/http_server.h"
#include "server/membership/cluster.h"

namespace quorate::server::listeners {

// `first_members`: --initial-cluster, which counts until the log has told a fresh member of the
// others. Borrows the cluster.
http::HttpServer::Handler RefuseNeedlessPlaintext(http::HttpServer::Handler handler,
                                                  const membership::Cluster& cluster,
                                                  const std::string& first_members);

}  // namespace quorate::server::listeners
