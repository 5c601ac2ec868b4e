// RestorePlan: the base backup and the archive segments for a point-in-time recovery.
//
// A plan starts at an origin (origins.h) and stays on its line.
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/archive_object.h"
#include "backup/archive/origins.h"
#include "backup/archive/store_positions.h"

namespace quorate::backup::archive {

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
  std::uint32_t line = 0;  // 0: it has no archive
};
// Returns the ranges, sorted by time. A backup without an archive is a range with a single point.
std::vector<RecoveryRange> FindRecoveryRanges(const StoreContents& contents);

// RestoreTarget: the restore point that a user asks for: a revision, a time or the newest.
struct RestoreTarget {
  std::int64_t revision = 0;  // 0: use `time`
  std::optional<snapshot::ArchiveTime> time{};
  std::string timeline{};  // empty: any
  bool newest = false;

  bool given() const { return revision != 0 || time.has_value() || newest; }
};

struct RestorePlan {
  snapshot::Entry backup;
  SegmentChain chain;                         // on the target's timeline
  std::vector<InheritedChanges> inherited{};  // this and the next three as in Origin
  std::string folder{};
  std::string timeline{};
  snapshot::ArchiveTime from{};
  // Why the plan is expected to fail. A restore tries it anyway, as the cause may have been fixed.
  std::optional<Error> obstacle{};
  std::string cluster_id{};  // of the timeline; empty: unknown
  TimelineRecords records{};
};
// Chooses the newest usable origin at or before the target, and the segments that follow it. A time
// is looked up on the timeline that was live then. Errors: kNotFound, with what is missing and what
// is available; kAlreadyExists if several histories have the revision; kInvalidArgument if several
// clusters match; the error of an unreadable manifest that could change the result.
// REQUIRES: the target is a revision or a time.
Result<RestorePlan> ChooseRestorePlan(const StoreContents& contents, const RestoreTarget& target);
// The same for contents with one backup, which the user has named. Errors: also kAborted if the
// target's timeline does not descend from it.
Result<RestorePlan> ChoosePlanFromBackup(const StoreContents& contents, RestoreTarget target);

// "revision 42 of timeline initial (2026-12-24T02:30:00Z)"
std::string DescribePoint(std::int64_t revision, const std::string& timeline,
                          snapshot::ArchiveTime time);

}  // namespace quorate::backup::archive
