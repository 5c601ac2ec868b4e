// Route: the backup and the segments from which a revision or a time is restored.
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

#include "backup/report.h"
#include "backup/store_contents.h"

namespace quorate::backup {

// Run: segments without a gap, beginning at some revision.
struct Run {
  std::vector<StoredSegment> segments;  // the next one begins at or before the end of the last
  std::int64_t last = 0;
  ArchiveTime until;               // everything up to this time is known
  std::int64_t auth_revision = 0;  // when nothing changed after the last segment; 0: not known
};
// The changes of the line since `revision`, at the time `at`. The first segment contains that
// revision too, if any does.
Run RunFrom(const ArchiveLine& line, std::int64_t revision, ArchiveTime at);

// Range: every revision from first to last can be restored, and every time from `from` to `until`
// that is not within an untimed span.
struct Range {
  std::string folder;
  std::string cluster_id;  // hexadecimal
  std::string timeline;
  std::int64_t first = 0;
  std::int64_t last = 0;
  ArchiveTime from;
  ArchiveTime until;
  std::size_t backups = 0;    // full ones within
  std::string last_backup{};  // the location of the one from which `last` is restored
  std::vector<Untimed> untimed{};
};
// By time. A backup without an archive is a range of a single point.
std::vector<Range> Recoverable(const StoreContents& contents);

// Moment: the restore point that a user asks for: a revision, or a time.
struct Moment {
  std::int64_t revision = 0;  // 0: the time counts
  std::optional<ArchiveTime> time{};
  std::string timeline{};  // empty: any

  bool given() const { return revision != 0 || time.has_value(); }
};

struct Route {
  Entry backup;
  Run run;
};
// Chooses the newest backup at or before the restore point, and the segments from there on. A time
// is looked for on the timeline that was live then. Errors: kNotFound, with what is missing and
// what there is; kAlreadyExists if several histories have the revision; kInvalidArgument if it is
// not clear which of several clusters is meant.
Result<Route> FindRoute(const StoreContents& contents, const Moment& moment);

// Finds the route in a store. location: one backup, or a folder ("": the whole store). Errors:
// those of FindRoute; kAborted if the named backup is on another timeline; the store's, also for a
// manifest that could change the result and cannot be read now.
Result<Route> PlanRestore(objectstore::ObjectStore& store, const std::string& location,
                          const Moment& moment, Stage& stage);

// RestorePoint: the state that a restore gives.
struct RestorePoint {
  std::string cluster_id;
  std::string timeline;
  std::int64_t revision = 0;
  ArchiveTime at;
};

// The range that ends last, if it ends with other data than `point` and later. Pure.
std::optional<Range> NewerThan(const RestorePoint& point, const std::vector<Range>& ranges);

}  // namespace quorate::backup
