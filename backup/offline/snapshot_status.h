// SnapshotStatus: the facts on a snapshot file that `snapshot status` prints.
//
// The whole file is read once, and every page is checked.
//
// Errors: kNotFound, with etcdutl's text; kDataLoss for a file that is not a valid database.
// Thread: any.
#pragma once

#include <cstdint>
#include <string>

#include "foundation/io/disk.h"

namespace quorate::backup::offline {

struct SnapshotStatus {
  std::uint32_t hash = 0;  // CRC-32C over the names of the buckets, their keys and values, in order
  std::int64_t revision = 0;  // the last change; 0: none
  std::int64_t keys = 0;      // keys that exist at that revision
  std::uint64_t size = 0;     // size of the database in bytes, without bytes after it
  std::string version;        // storage version; empty before 3.6
};

Result<SnapshotStatus> ReadSnapshotStatus(io::Disk& disk, std::string_view path);

}  // namespace quorate::backup::offline
