#include "backup/offline/snapshot_status.h"

#include <unordered_set>

#include "backup/offline/hash_kv.h"
#include "foundation/base/crc32c.h"
#include "server/bolt/reader.h"
#include "server/mvcc/revision_id.h"

namespace quorate::backup::offline {

Result<SnapshotStatus> ReadSnapshotStatus(io::Disk& disk, std::string_view path) {
  TRY(disk.Stat(path));
  const auto reader = TRY(server::bolt::Reader::Open(disk, path));
  SnapshotStatus status;
  status.size = reader->database_bytes();
  std::unordered_set<std::string> keys;
  for (const server::bolt::Bucket& bucket : reader->buckets()) {
    status.hash = Crc32c(status.hash, AsBytes(bucket.name));
    server::bolt::Cursor cursor(*reader, bucket);
    while (TRY(cursor.Next())) {
      status.hash = Crc32c(status.hash, AsBytes(cursor.key()));
      status.hash = Crc32c(status.hash, AsBytes(cursor.value()));
      if (bucket.name == "meta" && cursor.key() == "storageVersion") {
        status.version = cursor.value();
      }
      if (bucket.name != "key") continue;
      const auto row = server::mvcc::DecodeRowName(cursor.key());
      if (!row) return Error{Code::kDataLoss, "malformed revision in snapshot"};
      status.revision = row->id.main.value;
      const std::string key(KeyOfRecord(cursor.value()));
      if (row->tombstone) {
        keys.erase(key);
      } else {
        keys.insert(key);
      }
    }
  }
  status.keys = static_cast<std::int64_t>(keys.size());
  return status;
}

}  // namespace quorate::backup::offline
