// HashKvOfRestored: HashKV of a member whose store was restored with a bumped revision.
//
// Such a store has the keys of the earlier state with their old records, and one row without a key
// at its new revision, up to which it is compacted. So HashKV follows from the hash of the keys
// alone (`quoratectl backup verify` reports it as contentHash) and from that revision.
//
// Thread: pure.
// Source: etcd server/storage/mvcc/hash.go, etcdutl/snapshot/v3_snapshot.go (behaviour).
#pragma once

#include <cstdint>
#include <string>

#include "foundation/base/bytes.h"
#include "foundation/base/crc32c.h"

namespace quorate {

// content: ContentHashOfFile(). compacted: HashKVResponse.compact_revision.
inline std::uint32_t HashKvOfRestored(std::uint32_t content, std::int64_t compacted) {
  std::string row;
  AppendBigEndian64(row, static_cast<std::uint64_t>(compacted));
  row += '_';
  AppendBigEndian64(row, 0);
  return Crc32c(content, AsBytes(row));
}

}  // namespace quorate
