// RestorePlan: the base backup and the archive segments for a point-in-time recovery.
//
// A plan stays within one history: one cluster ID, one timeline and one line of its archive.
// Everything but PlanRestore is pure.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/archive_object.h"
#include "backup/archive/store_contents.h"

namespace quorate::backup::archive {

// SegmentChain: a gap-free sequence of segments that starts at some revision.
struct SegmentChain {
  std::vector<StoredSegment> segments;  // consecutive segments touch or overlap
  std::int64_t last = 0;
  snapshot::ArchiveTime until;     // all changes up to this time are included
  std::int64_t auth_revision = 0;  // from a heartbeat after the last segment; 0: unknown
};
// Returns the changes of the line after a backup with this revision and time. The first segment
// also contains that revision, if any does. The chain ends before a segment whose key is missing,
// and before one that a restore could not check against the backup.
SegmentChain ChainFrom(const ArchiveLine& line, std::int64_t revision, snapshot::ArchiveTime at);

// RecoveryRange: every revision from first to last can be restored, and every time from `from` to
// `until` that is not within an untimed span.
struct RecoveryRange {
  std::string folder;
  std::string cluster_id;  // hexadecimal
  std::string timeline;
  std::int64_t first = 0;
  std::int64_t last = 0;
  snapshot::ArchiveTime from;
  snapshot::ArchiveTime until;
  std::size_t backups = 0;    // number of base backups in the range
  std::string last_backup{};  // location of the base backup for `last`
  std::vector<UntimedSpan> untimed{};
};
// Returns the ranges, sorted by time. A backup without an archive is a range with a single point.
std::vector<RecoveryRange> FindRecoveryRanges(const StoreContents& contents);

// RestoreTarget: the restore point that a user asks for: a revision or a time.
struct RestoreTarget {
  std::int64_t revision = 0;  // 0: use `time`
  std::optional<snapshot::ArchiveTime> time{};
  std::string timeline{};  // empty: any

  bool given() const { return revision != 0 || time.has_value(); }
};

struct RestorePlan {
  snapshot::Entry backup;
  SegmentChain chain;
};
// Chooses the newest backup at or before the target, and the segments that follow it. A time is
// looked up on the timeline that was live then. Errors: kNotFound, with what is missing and what is
// available; kAlreadyExists if several histories have the revision; kInvalidArgument if several
// clusters match.
Result<RestorePlan> ChooseRestorePlan(const StoreContents& contents, const RestoreTarget& target);

// Lists the store and chooses a plan. `location` is one backup, or a folder ("": the whole store).
// In a folder, a backup whose key fails `is_usable` is replaced by an older one of the same
// history, if there is one. Errors: those of ChooseRestorePlan; kAborted if the specified backup is
// on another timeline; the store's, also for an unreadable manifest that could change the result.
Result<RestorePlan> PlanRestore(objectstore::ObjectStore& store, const std::string& location,
                                const RestoreTarget& target, const KeyCheck& is_usable = {});

// RestorePoint: the state that a restore produces.
struct RestorePoint {
  std::string cluster_id;
  std::string timeline;
  std::int64_t revision = 0;
  snapshot::ArchiveTime at;
};

// Returns the range that ends last, if it ends later than `point` and with different data. Pure.
std::optional<RecoveryRange> NewerThan(const RestorePoint& point,
                                       const std::vector<RecoveryRange>& ranges);

}  // namespace quorate::backup::archive
