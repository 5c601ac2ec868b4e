// Restore, Verify: make a member's data directory from a backup, or prove that it is possible.
//
// Restore downloads the snapshot into the data directory itself, builds the new member there and
// removes the snapshot. It may be interrupted at any moment and run again. Verify does the same in
// a scratch directory. It then compares what was restored with what the member told when the backup
// was made: the key count, HashKV, and the inventory of leases, users, roles and alarms.
// Both record damage in the store, and a test restore that passes clears that record.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "backup/offline/restore.h"
#include "backup/offline/root_login.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/fetch.h"
#include "foundation/base/result.h"
#include "foundation/io/disk.h"

namespace quorate::backup::restore {

struct RestoreResult {
  bool existed = false;  // the directory already contained a member, so nothing was done
  offline::Restored restored;
};

// options.data_directory must be set. With keep_existing, a directory that already contains a
// member is left unchanged, and the result is a success. This is for init containers, which run
// again whenever their pod restarts.
Result<RestoreResult> Restore(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                              io::Disk& disk, const offline::RestoreOptions& options,
                              bool keep_existing, const snapshot::Watcher& watcher);

struct VerifyResult {
  bool restored = false;  // false: only the checksums were compared
  // The last revision that was restored, or that a snapshot file has; 0: nothing was restored.
  std::int64_t revision = 0;
  std::optional<std::uint32_t> hash;  // HashKV at the backup's revision, if it could be compared
  std::optional<std::int64_t> key_count;  // the same for the number of keys
  // Parts of the inventory that match, such as ("leases", 3); empty: the manifest has none.
  std::vector<std::pair<std::string, std::uint64_t>> same;
  // HashKV at the last revision of `later`.
  std::optional<std::uint32_t> later_hash;
  // Of the keys that were restored (offline/hash_kv.h); absent if nothing was.
  std::optional<std::uint32_t> content_hash;
  offline::RootLogin root_login;  // accepts every password if nothing was restored
};

struct VerifiedHistory {
  offline::LaterHistory* later = nullptr;  // these changes are restored too; null: none
  bool with_hash = false;                  // computes later_hash, which reads them again
};

// scratch: an existing directory, from which Verify removes its files again. checksum_only:
// restores nothing and does not use `scratch`.
// Errors: kDataLoss when the backup has changed since it was made.
Result<VerifyResult> Verify(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                            io::Disk& disk, const std::string& scratch, bool checksum_only,
                            const snapshot::Watcher& watcher, const VerifiedHistory& history = {});

}  // namespace quorate::backup::restore
