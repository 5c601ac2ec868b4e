// Lineage: tells which of the clusters that have had one name holds the current data.
//
// Each cluster has its own folder, and the positions of their heads rank them. A folder is
// superseded only if
//   - another cluster has continued on its volumes, and has all of its writes;
//   - the user has restored another cluster in its place, after it had stopped; or
//   - it is an idle copy: it has no writes of its own, and its parent ran on after the fork.
// Times only tell whether two clusters ran side by side, which makes each a cluster of its own.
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
  std::set<std::string> idle_copies{};  // folders
  std::string original{};               // the folder of the first tip from which another was copied
};

// `heads` are from FindHeads. If there is a head, there is a tip.
Lineage FindLineage(const StoreContents& contents, const std::vector<Trace>& heads,
                    snapshot::ArchiveTime now);

// Ancestor: a folder that holds a cluster's history up to some time.
struct Ancestor {
  std::string folder;
  snapshot::ArchiveTime until;
};

// The folders from before each re-creation, restore and move of a cluster, the nearest first.
std::vector<Ancestor> FindAncestors(StoreContents contents, const std::string& folder,
                                    snapshot::ArchiveTime now);

// `folder`, followed by those of its ancestors.
std::vector<std::string> FolderAndAncestors(const StoreContents& contents,
                                            const std::string& folder, snapshot::ArchiveTime now);

}  // namespace quorate::backup::archive
