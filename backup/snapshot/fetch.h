// Fetch: copies a backup's snapshot from the store to a file, and checks it.
//
// All of these must match the manifest: size and SHA-256 of the stored object, and size and SHA-256
// of the database in it; zstd's own checksum is checked too, and each frame of an encrypted backup.
// A snapshot file without a manifest may be compressed by zstd or gzip, and must match the SHA-256
// at its end if it has one.
//
// The result is an ordinary etcd snapshot with its SHA-256 at the end. After an Error the file is
// removed.
//
// Errors: kDataLoss "... is damaged: ..."; kFailedPrecondition for an encrypted backup without its
//   key (see Unlock); the store's and the Disk's own.
// Thread: one, which reads from the store and calls the watcher. Unpacking, hashing and writing
//   each run on another.
#pragma once

#include <string>

#include "backup/snapshot/catalog.h"
#include "backup/snapshot/save.h"
#include "foundation/io/disk.h"

namespace quorate::backup::snapshot {

Status Fetch(objectstore::ObjectStore& store, const Entry& entry, io::Disk& disk,
             const std::string& path, const Watcher& watcher);

// Like Fetch, but passes the snapshot to a sink, on another thread. The bytes are verified only
// when this has returned ok. An error of the sink counts as one of the local disk.
Status Download(objectstore::ObjectStore& store, const Entry& entry, const codec::Sink& sink,
                const Watcher& watcher);

}  // namespace quorate::backup::snapshot
