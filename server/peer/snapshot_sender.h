// SendSnapshot: sends a kSnap message, followed by the whole database.
//
// It first asks the receiver which database files it takes. If they are this member's own kind,
// they go to kFilesPath. Any other receiver gets a bbolt file at /raft/snapshot, as from etcd.
//
// A background thread reads the body piece by piece and hands each piece to the loop. It never
// reads more than a few pieces ahead of the socket. The request announces its length, and a body
// that fails closes the connection, so the receiver cannot take a part for the whole.
//
// Thread: call it on the peer loop; done is called once, on the peer loop.
// Source: server/snapshot/FORMAT.md.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "foundation/http/http_client.h"
#include "foundation/net/event_loop.h"
#include "server/peer/options.h"

namespace quorate::server::peer {

enum class SnapshotResult : std::uint8_t {
  kDelivered,
  kFailed,
  // The files could not be linked or read, or the receiver refused them. A bbolt file needs no
  // links, and making it shows the sender whether its own rows are damaged.
  kFilesFailed,
};

void SendSnapshot(net::EventLoop& loop, http::HttpClient& client, const Options& options,
                  const Background& background, const std::string& url,
                  const raft::Message& message, std::shared_ptr<SnapshotBody> body,
                  bool may_send_files, std::function<void(SnapshotResult)> done);

}  // namespace quorate::server::peer
