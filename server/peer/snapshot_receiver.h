// ReceiveSnapshot: answers a POST to /raft/snapshot or kFilesPath: stores the database, then hands
// the message to raft.
//
// A background thread writes the bytes to a SnapshotSink as they arrive. When the database is
// complete, it is verified, synced and renamed, and only then raft gets the message. A transfer
// that breaks off or fails the verification leaves no file. A transfer is refused if it would fill
// the disk, and as soon as this member knows of a later term than the sender's.
//
// Ownership: lives in the exchange's callbacks.
// Thread: the peer loop; files on a background thread, one piece at a time.
#pragma once

#include <atomic>
#include <memory>

#include "foundation/http/http_server.h"
#include "foundation/io/disk.h"
#include "server/peer/options.h"

namespace quorate::server::peer {

// How many snapshots are being received now. Each holds a buffer and writes a file as large as the
// store, so further ones are refused with 503; the sender tries again.
using Receptions = std::shared_ptr<std::atomic<int>>;
inline constexpr int kReceptionsMax = 2;

// REQUIRES: the request's headers were checked.
void ReceiveSnapshot(const Options& options, io::Disk& disk, const Background& background,
                     Events& events, std::shared_ptr<http::HttpExchange> exchange,
                     Receptions receptions);

}  // namespace quorate::server::peer
