// DeleteIncompleteBackups: deletes what interrupted backups, copies and deletions have left in a
// store.
//
// A program that was killed may leave a snapshot without a manifest, or an upload without an end.
// Nothing lists or restores these, so nobody would ever delete them. They are deleted when no
// program can be at work on them any more (ObjectStore::IsAbandoned).
//
// Thread: one.
#pragma once

#include <chrono>
#include <cstddef>
#include <string>

#include "backup/objectstore/object_store.h"
#include "foundation/base/result.h"

namespace quorate::backup::snapshot {

// folder: that of one cluster's backups. Returns how many snapshots were deleted. Errors: the
// store's.
Result<std::size_t> DeleteIncompleteBackups(objectstore::ObjectStore& store,
                                            const std::string& folder,
                                            std::chrono::system_clock::time_point now);

}  // namespace quorate::backup::snapshot
