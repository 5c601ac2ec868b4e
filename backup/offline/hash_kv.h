// HashKvOfFile: computes the HashKV that a member with this database would return.
//
// It keeps in memory the keys that were changed since the last compaction, and reads their rows
// twice; all keys, if that compaction had not finished.
//
// Errors: kDataLoss for a file that is not a valid database; kOutOfRange for a revision that is
//   compacted or in the future, in the server's words.
// Thread: any.
// Source: etcd server/storage/mvcc/hash.go (behaviour).
#pragma once

#include <cstdint>
#include <string_view>

#include "backup/offline/later_history.h"
#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::server::bolt {
class Reader;
}  // namespace quorate::server::bolt

namespace quorate::backup::offline {

struct FileHash {
  std::uint32_t hash = 0;
  std::int64_t revision = 0;           // the revision that was hashed
  std::int64_t compact_revision = -1;  // of the file; -1: never compacted
};

// at 0: the last revision in the file. compacted_at: how far the member was compacted whose hash is
// to be compared, if that is further than the file.
Result<FileHash> HashKvOfFile(io::Disk& disk, std::string_view path, Revision at,
                              std::int64_t compacted_at = -1);

// The HashKV at later.last() of the file with all of `later` appended, without writing that.
// REQUIRES: `later` has no bump.
Result<std::uint32_t> HashKvWithHistory(io::Disk& disk, std::string_view path, LaterHistory& later);

// Hash of the keys that exist in the file at its last revision, with their records. The history
// before does not count. base/restored_hash.h says what HashKV of a restored member follows from
// it.
Result<std::uint32_t> ContentHashOfFile(io::Disk& disk, std::string_view path);

// How far the database is compacted; -1: never. A scheduled compaction counts from the moment it
// was scheduled, even if it has not finished.
Result<std::int64_t> CompactRevisionOf(server::bolt::Reader& reader);

// The key in a KeyValue's bytes. It is "" in the record that bumping the revision leaves.
std::string_view KeyOfRecord(std::string_view record);
std::string_view ValueOfRecord(std::string_view record);

}  // namespace quorate::backup::offline
