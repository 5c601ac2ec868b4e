// RestorePlan: the backup and the segments from which a revision or a time is restored.
//
// A route stays within one history: one cluster ID, one timeline and one line of its archive.
// Everything but PlanRestore is pure.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/store_contents.h"
#include "backup/snapshot/report.h"

namespace quorate::backup::archive {

// Run: segments without a gap, beginning at some revision.
struct SegmentChain {
  std::vector<StoredSegment> segments;  // the next one begins at or before the end of the last
  std::int64_t last = 0;
  snapshot::ArchiveTime until;     // everything up to this time is known
  std::int64_t auth_revision = 0;  // when nothing changed after the last segment; 0: not known
};
// The changes of the line since `revision`, at the time `at`. The first segment contains that
// revision too, if any does.
SegmentChain ChainFrom(const ArchiveLine& line, std::int64_t revision, snapshot::ArchiveTime at);

// Range: every revision from first to last can be restored, and every time from `from` to `until`
// that is not within an untimed span.
struct RecoveryRange {
  std::string folder;
  std::string cluster_id;  // hexadecimal
  std::string timeline;
  std::int64_t first = 0;
  std::int64_t last = 0;
  snapshot::ArchiveTime from;
  snapshot::ArchiveTime until;
  std::size_t backups = 0;    // full ones within
  std::string last_backup{};  // the location of the one from which `last` is restored
  std::vector<UntimedSpan> untimed{};
};
// By time. A backup without an archive is a range of a single point.
std::vector<RecoveryRange> FindRecoveryRanges(const StoreContents& contents);

// Moment: the restore point that a user asks for: a revision, or a time.
struct RestoreTarget {
  std::int64_t revision = 0;  // 0: the time counts
  std::optional<snapshot::ArchiveTime> time{};
  std::string timeline{};  // empty: any

  bool given() const { return revision != 0 || time.has_value(); }
};

struct RestorePlan {
  snapshot::Entry backup;
  SegmentChain run;
};
// Chooses the newest backup at or before the restore point, and the segments from there on. A time
// is looked for on the timeline that was live then. Errors: kNotFound, with what is missing and
// what there is; kAlreadyExists if several histories have the revision; kInvalidArgument if it is
// not clear which of several clusters is meant.
Result<RestorePlan> ChooseRestorePlan(const StoreContents& contents, const RestoreTarget& target);

// Finds the route in a store. location: one backup, or a folder ("": the whole store). Errors:
// those of ChooseRestorePlan; kAborted if the named backup is on another timeline; the store's,
// also for a manifest that could change the result and cannot be read now.
Result<RestorePlan> PlanRestore(objectstore::ObjectStore& store, const std::string& location,
                                const RestoreTarget& target, snapshot::Stage& stage);

// RestorePoint: the state that a restore gives.
struct RestorePoint {
  std::string cluster_id;
  std::string timeline;
  std::int64_t revision = 0;
  snapshot::ArchiveTime at;
};

// The range that ends last, if it ends with other data than `point` and later. Pure.
std::optional<RecoveryRange> NewerThan(const RestorePoint& point,
                                       const std::vector<RecoveryRange>& ranges);

}  // namespace quorate::backup::archive
