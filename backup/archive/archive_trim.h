// TrimArchive: deletes the segments that no restore needs.
//
// Thread: one.
#pragma once

#include <chrono>
#include <functional>
#include <vector>

#include "backup/archive/store_contents.h"

namespace quorate::backup::archive {

// Segments that may be deleted, oldest first within a line. Pure. There are two reasons:
//   - Every backup is newer. Segments of the last day stay, because a backup that still runs may
//     need them.
//   - Nothing in them is younger than `keep_for` (0: for ever), and no restore to a later time
//     needs them: it begins at the newest backup before that time.
std::vector<StoredSegment> ExpiredSegments(const StoreContents& contents, snapshot::ArchiveTime now,
                                           std::chrono::milliseconds keep_for);

// Deletes them from the store and from `contents`, and returns how many there were. After an error,
// `contents` has the segments that are left.
Result<std::size_t> TrimArchive(objectstore::ObjectStore& store, StoreContents& contents,
                                snapshot::ArchiveTime now, std::chrono::milliseconds keep_for,
                                const std::function<bool()>& cancelled = {});

}  // namespace quorate::backup::archive
