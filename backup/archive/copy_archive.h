// CopyArchive: sends the archive of changes below a folder from one store to another.
//
// The segments keep their names, and encrypted ones stay encrypted without any key. What the other
// store has already is not sent again, so this can run as often as the copies of the backups.
// Nothing is deleted there, unless CopyTrim asks for it. ArchiveCopier (archive_copier.h) copies
// while an archiver is at work.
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
#include "backup/snapshot/report.h"
#include "foundation/base/result.h"

namespace quorate::backup::archive {

struct CopiedArchive {
  std::size_t segments = 0;            // sent now
  std::vector<std::string> damaged{};  // why other segments were not sent
};

// CopyTrim: keeps in the other store only what a return from there can need (Useless). The backups
// in that store count. As long as it has none, only segments of the last day are sent.
struct CopyTrim {
  snapshot::ArchiveTime now;
  std::chrono::milliseconds keep_for{0};  // as for ExpiredSegments
};

// Segments are sent from the oldest on, so that after an interruption the copy has no gap. Errors:
// those of both stores; kCancelled.
Result<CopiedArchive> CopyArchive(objectstore::ObjectStore& from, const std::string& folder,
                                  objectstore::ObjectStore& to, codec::RateLimiter& limiter,
                                  snapshot::Stage& stage, const std::optional<CopyTrim>& trim = {});

// Sends one object: a segment, or what PutHeartbeat has stored. True: a segment was sent; an old
// one may be gone. Errors: those of both stores; kDataLoss for a damaged segment; kCancelled.
Result<bool> SendArchived(objectstore::ObjectStore& from, const std::string& key,
                          objectstore::ObjectStore& to, codec::RateLimiter& limiter);

}  // namespace quorate::backup::archive
