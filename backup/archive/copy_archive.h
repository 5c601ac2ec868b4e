// CopyArchive: copies the archives below a folder to another store.
//
// Segments keep their names, and encrypted ones are copied without a key. Existing objects are
// skipped, so this can run as often as backups are copied. Nothing is deleted at the destination
// without a CopyTrim. ArchiveCopier (archive_copier.h) copies while an archiver is running.
//
// Thread: one.
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "backup/codec/rate_limiter.h"
#include "backup/objectstore/object_store.h"
#include "backup/snapshot/archive_time.h"
#include "foundation/base/result.h"

namespace quorate::backup::archive {

struct CopiedArchive {
  std::size_t segments = 0;            // copied by this call
  std::vector<std::string> damaged{};  // why other segments were skipped
};

// CopyTrim: keeps only the segments that a restore from the destination can need, judging by the
// backups there (see ExpiredSegments). While it has no backup, only the last day's segments are
// copied.
struct CopyTrim {
  snapshot::ArchiveTime now;
  std::chrono::milliseconds keep_for{0};  // as for ExpiredSegments
};

// Segments are copied oldest first, so an interruption leaves no gap. Errors: those of both stores;
// kCancelled.
Result<CopiedArchive> CopyArchive(objectstore::ObjectStore& from, const std::string& folder,
                                  objectstore::ObjectStore& to, codec::RateLimiter& limiter,
                                  const std::optional<CopyTrim>& trim = {});

// Copies one segment or heartbeat. Returns true if a segment was copied; an old one may have been
// deleted already. Errors: those of both stores; kDataLoss for a damaged segment; kCancelled.
Result<bool> SendArchived(objectstore::ObjectStore& from, const std::string& key,
                          objectstore::ObjectStore& to, codec::RateLimiter& limiter);

}  // namespace quorate::backup::archive
