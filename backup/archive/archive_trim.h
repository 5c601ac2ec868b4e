// TrimArchive: deletes the segments that no restore needs.
//
// Thread: one.
#pragma once

#include <chrono>
#include <functional>
#include <vector>

#include "backup/archive/store_contents.h"

namespace quorate::backup::archive {

// Returns the segments that may be deleted, oldest first within each line. Pure. A segment expires
// in two cases:
//   - Every backup is newer. Segments from the last day are kept, because a running backup may need
//     them.
//   - It is entirely older than `keep_for` (0: forever), and no restore to a later time needs it.
//     Such a restore starts at the newest backup before that time.
// Segments that a later timeline needs to reach its first base backup are kept.
std::vector<StoredSegment> ExpiredSegments(const StoreContents& contents, snapshot::ArchiveTime now,
                                           std::chrono::milliseconds keep_for);

// The backups that must stay because a live timeline has no base backup of its own yet. Pure.
std::set<std::string> BackupsForForks(const StoreContents& contents);

// Deletes the expired segments from the store and from `contents`, and returns their number. After
// an error, `contents` has the remaining segments.
Result<std::size_t> TrimArchive(objectstore::ObjectStore& store, StoreContents& contents,
                                snapshot::ArchiveTime now, std::chrono::milliseconds keep_for,
                                const std::function<bool()>& cancelled = {});

}  // namespace quorate::backup::archive
