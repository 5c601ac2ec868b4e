// Lineage: tells which of the clusters that have had one name holds the current data.
//
// Each cluster has its own folder. Having the latest object proves nothing, because a rehearsal
// that is left running outlives production. A folder is superseded only if
//   - another cluster has continued on its volumes;
//   - another cluster was restored after it had stopped; or
//   - it is an idle copy: it has no writes of its own, and its parent ran on after the fork.
// If several folders remain, they have diverged, and none of them is the newest.
//
// Thread: pure functions.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "backup/archive/traces.h"

namespace quorate::backup::archive {

struct Lineage {
  std::vector<Trace> tips;  // the heads that are not superseded, the oldest cluster's first
  std::set<std::string> idle_copies;  // folders
};

// `heads` are from FindHeads. If there is a head, there is a tip.
Lineage FindLineage(const StoreContents& contents, const std::vector<Trace>& heads,
                    snapshot::ArchiveTime now);

// `folder`, followed by the folders that its data comes from, the nearest first.
std::vector<std::string> FolderAndAncestors(const StoreContents& contents,
                                            const std::string& folder);

}  // namespace quorate::backup::archive
