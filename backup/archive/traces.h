// Traces: the last state of each history that a store has evidence of, restorable or not.
//
// Ownership: a trace points into the StoreContents.
// Thread: pure functions.
#pragma once

#include <string>
#include <vector>

#include "backup/archive/store_contents.h"
#include "backup/snapshot/recency.h"

namespace quorate::backup::archive {

struct Trace {
  std::string folder;
  std::string timeline;
  snapshot::DatedState state;
  const ArchiveLine* line = nullptr;
  const snapshot::Entry* backup = nullptr;  // the newest of this history
  // The cluster later went back to an earlier revision without a timeline, and wrote on from there.
  bool has_diverged = false;

  bool is_only_record() const { return line == nullptr && backup == nullptr; }
};

bool IsLive(const StoreContents& contents, const std::string& folder, const std::string& timeline);

// For each folder that is not foreign, the newest trace of its live timeline. A folder that has
// only the record of a timeline has no head if another one has data of it. In an earlier cluster's
// folder with an origin, a line that has gone back does not replace a longer one.
std::vector<Trace> FindHeads(const StoreContents& contents, snapshot::ArchiveTime now);

}  // namespace quorate::backup::archive
