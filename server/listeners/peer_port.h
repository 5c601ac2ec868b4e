// PeerPort: the HTTP/1.1 paths of the peer listener: rafthttp under /raft, and the other questions
// between members.
//
// The port is open from the moment a member begins to form or join a cluster, when it cannot answer
// yet: PeerPort keeps requests until it can. Members that form a new cluster together would wait
// for each other that way, so a member that forms one gets the answer "not formed yet" at once.
//
// Source: etcd server/etcdserver/api/etcdhttp/peer.go.
#pragma once

#include <memory>
#include <vector>

#include "foundation/http/http_server.h"
#include "server/api/context.h"
#include "server/guard/guard.h"
#include "server/peer/transport.h"

namespace quorate::server::listeners {

// In GET /members: the member that asks is forming a new cluster. The header is Quorate's own; etcd
// neither sends nor reads it.
inline constexpr const char* kFormsAnewHeader = "X-Quorate-Forms-Anew";

// Thread: the peer loop.
class PeerPort {
 public:
  void Answer(std::shared_ptr<http::HttpExchange> exchange);
  // Answers the requests that wait, and all later ones.
  void Open(http::HttpServer::Handler handler);

 private:
  http::HttpServer::Handler handler_;
  std::vector<std::shared_ptr<http::HttpExchange>> waiting_;
};

// The handler borrows all arguments.
http::HttpServer::Handler MakePeerHandler(const api::Context& context, peer::Transport& transport,
                                          guard::Guard& guard);

}  // namespace quorate::server::listeners
