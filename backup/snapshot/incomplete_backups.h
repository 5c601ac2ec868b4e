// DeleteIncompleteBackups: cleans up after interrupted backups, copies and deletions.
//
// A killed process may leave a snapshot without a manifest, or an unfinished upload. These are
// never listed or restored, so nothing else would delete them. They are deleted once no process can
// still be writing them (ObjectStore::IsAbandoned).
//
// Thread: one.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>

#include "backup/objectstore/object_store.h"
#include "foundation/base/result.h"

namespace quorate::backup::snapshot {

// `folder` holds one cluster's backups. Returns the number of deleted snapshots. Errors: the
// store's.
Result<std::size_t> DeleteIncompleteBackups(objectstore::ObjectStore& store,
                                            const std::string& folder,
                                            std::chrono::system_clock::time_point now);

}  // namespace quorate::backup::snapshot
