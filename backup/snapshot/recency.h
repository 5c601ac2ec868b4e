// NewestState: tells which of one cluster's stored states is the newest. Between clusters, see
// archive/lineage.h.
//
// Thread: a pure function.
#pragma once

#include <string>
#include <vector>

#include "backup/snapshot/archive_time.h"

namespace quorate::backup::snapshot {

struct DatedState {
  ArchiveTime time;
  std::int64_t revision = 0;
  std::string cluster;  // revisions can be compared only if this is equal

  auto operator<=>(const DatedState&) const = default;
};

// Whether only a wrong clock can have given this time.
bool IsFromTheFuture(ArchiveTime time, ArchiveTime now);

// Returns the index of the state with the latest time. A higher revision with an earlier time is
// not newer, because a recovered cluster keeps its ID. A state from the future has its time from a
// wrong clock, and is newer only if its revision says so. REQUIRES: there is at least one.
std::size_t NewestState(const std::vector<DatedState>& states, ArchiveTime now);

}  // namespace quorate::backup::snapshot
