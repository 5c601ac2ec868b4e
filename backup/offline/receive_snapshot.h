// ReceiveSnapshot: does as much of a restore as it can while the snapshot is being downloaded.
//
//   auto received = TRY(ReceiveSnapshot(disk, path, options, download));
//   TRY(RestoreSnapshot(disk, path, options, std::move(received)));
//
// A snapshot that Quorate wrote has its history in order, so that is audited on the way. For
// DatabaseFormat::kQuorate it also goes straight into the new database, and the file at `path` has
// holes in its place. A snapshot of etcd, or one that an archive continues, is written in full.
//
// Only the last page names the buckets, so the leaves of the history are recognized by their keys.
// At the end, the file's tree must have exactly those leaves. If it does not, the work is
// discarded, and a file with holes is downloaded again in full.
//
// Errors: those of `download`, and of the local disk. A malformed database is left for
//   RestoreSnapshot to report. After an error, the caller removes the file and member.restoring.
// Thread: one; `download` may call its sink on another.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "backup/offline/restore.h"

namespace quorate::backup::offline {

using SnapshotSink = std::function<Status(std::string_view bytes)>;
// Passes the whole snapshot to the sink, and verifies its checksums.
using SnapshotDownload = std::function<Status(const SnapshotSink& sink)>;

// REQUIRES: options.data_directory is set.
Result<ReceivedSnapshot> ReceiveSnapshot(io::Disk& disk, const std::string& path,
                                         const RestoreOptions& options,
                                         const SnapshotDownload& download);

}  // namespace quorate::backup::offline
