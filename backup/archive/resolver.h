// Resolver: tells from a store's contents which states can be restored, and which is the newest.
//
// The newest state is the end of the live timeline, whether it can be restored or not. If it
// cannot, the answer has an obstacle, so older data never takes its place silently. The same holds
// if clusters with one name have diverged (lineage.h).
//
// Thread: pure functions.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "backup/archive/restore_plan.h"

namespace quorate::backup::archive {

// RangeEnd: the last state of a recovery range.
struct RangeEnd {
  RecoveryRange range;
  std::int64_t last_kept = 0;  // the last revision that the newest state is known to descend from
  std::string side{};          // if the copies have diverged: the folder whose best end this is

  bool abandoned() const { return range.last > last_kept; }
};

struct NewestStates {
  std::vector<RangeEnd> ends{};  // the least loss first
  std::string folder{};          // of the newest state, or of the side with the least loss
  // Of the newest state, as is `position`. If the copies have diverged, there is none.
  std::string timeline{};
  std::int64_t revision = 0;
  std::optional<Error> obstacle{};  // why the first end is not that state
  // The folders that have diverged; empty: none. The best end of each comes first.
  std::vector<std::string> sides{};
  std::set<std::string> idle_copies{};  // this and the next as in Lineage
  std::string original{};
  TimelineRecords records{};
  backup_contract::Position position{};
  std::vector<backup_contract::Copy> copies{};  // the newest one, or the sides
};

// `now` exposes wrong clocks (snapshot/recency.h).
NewestStates ResolveNewest(const StoreContents& contents, snapshot::ArchiveTime now);

// The plan for the end of a range.
Result<RestorePlan> PlanForEnd(StoreContents contents, const RecoveryRange& range);

// "; the nearest restore points are ...", for a target that was refused; empty: there is none.
std::string DescribeNearest(const StoreContents& contents, const RestoreTarget& target);

// RestorePoint: the state that a restore produces.
struct RestorePoint {
  std::string cluster_id;
  std::string timeline;
  std::int64_t revision = 0;
  snapshot::ArchiveTime at;
  TimelineRecords records{};  // of its source
};

// The range with the newest restorable state, if that has writes that `point` lacks. A state that
// has diverged from `point` is left out if its cluster had stopped before it.
std::optional<RecoveryRange> NewerThan(const RestorePoint& point, const NewestStates& newest);

// The highest revision of any timeline, restorable or not.
std::int64_t HighestRevision(const StoreContents& contents);

}  // namespace quorate::backup::archive
