// RocksBackend: the store on RocksDB, one column family per Family, without RocksDB's own log.
//
// A commit is one WriteBatch. Flushes are atomic over the families, so a crash leaves the state
// after one of our commits, and the consistent_index row says after which one. Old revisions are
// deleted row by row (see server/mvcc/compaction.h). The engine gives their space back
// in the background, which is cheap in a family whose keys only grow.
//
// Directories:
//   path            RocksDB's files (0700)
//   path.incoming   a store that is being filled
//   path.next       a complete store whose adoption a crash interrupted; Open finishes the adoption
//   path.old        the store that an adoption replaced; deleted in the background
//   path.old.N      the same, while path.old is still being deleted
//
// Thread: as Backend; the engine has threads of its own.
// Source: RocksDB 7.8 wiki (atomic flush, write-buffer manager).
#pragma once

#include <memory>
#include <string>

#include "foundation/base/result.h"
#include "server/storage/backend.h"
#include "server/storage/options.h"

namespace quorate::server::storage {

// Opens the store at `path`, and creates it when there is none. Errors: kDataLoss for damage (says
// which file), kUnavailable when another process holds the store, kResourceExhausted when the disk
// is full.
Result<std::unique_ptr<Backend>> OpenRocksBackend(const std::string& path, const Options& options);

// Opens the store of a stopped member for reading, without changing a file. If a crash interrupted
// an adoption, this shows the store that the next start will adopt. Errors: kNotFound, kDataLoss.
Result<std::unique_ptr<Reader>> OpenRocksReader(const std::string& path);

// Names the format of a checkpoint's files. A member opens those of another only if the names are
// equal. Raise the number at its end when a release adds a family, changes the meaning of a row, or
// uses a feature of RocksDB that the earlier release does not read.
std::string RocksFileFormat();

}  // namespace quorate::server::storage
