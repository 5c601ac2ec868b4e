// SendSnapshot: sends POST /raft/snapshot: a message, followed by the whole database.
//
// A background thread reads the body piece by piece and hands each piece to the loop. It never
// reads more than a few pieces ahead of the socket.
//
// Thread: call it on the peer loop; done is called once, on the peer loop or the background thread.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "foundation/http/http_client.h"
#include "foundation/net/event_loop.h"
#include "server/peer/options.h"

namespace quorate::server::peer {

void SendSnapshot(net::EventLoop& loop, http::HttpClient& client, const Options& options,
                  const Background& background, const std::string& url,
                  const raft::Message& message, std::shared_ptr<SnapshotBody> body,
                  std::function<void(bool delivered)> done);

}  // namespace quorate::server::peer
