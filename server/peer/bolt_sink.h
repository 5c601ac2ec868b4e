// MakeBoltSink: the sink for a snapshot that arrives as etcd's bbolt file.
//
// The bytes go into a temporary file in Options::snapshot_directory. Finish compares their SHA-256,
// calls Options::verify_snapshot, syncs the file and renames it to INDEX.snap.db.
//
// Ownership: the sink borrows the options and the Disk.
#pragma once

#include <memory>
#include <string>

#include "foundation/io/disk.h"
#include "server/peer/options.h"

namespace quorate::server::peer {

// expected_sha256: the value of kSnapshotSha256Header; empty when the sender gave none.
std::unique_ptr<SnapshotSink> MakeBoltSink(const Options& options, io::Disk& disk,
                                           raft::Snapshot snapshot, std::string expected_sha256);

}  // namespace quorate::server::peer
