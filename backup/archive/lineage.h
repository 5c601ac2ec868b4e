// Lineage: tells which of the clusters that have had one name holds the current data.
//
// Each cluster has its own folder, which records its origin (backup/contract/folder_origin.h). The
// newest copy is the one that contains every other copy that nobody has given up. If there is none,
// the copies have diverged. Only folders without an origin are left to backup/legacy.
//
// Thread: pure functions.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "backup/archive/store_positions.h"
#include "backup/archive/traces.h"

namespace quorate::backup::archive {

struct Lineage {
  std::vector<Trace> tips;              // the heads that no other contains, the least loss first
  std::set<std::string> idle_copies{};  // folders of restored clusters that their source has passed
  std::string original{};               // the folder of the first tip from which another was copied
  bool is_given_up = false;             // all tips are, so none is the newest
  // Ancestors of the tips. A cluster notices writes beside its own only by their folder.
  std::vector<backup_contract::Copy> parted_ancestors{};
};

// `heads` are from FindHeads. If there is a head, there is a tip.
Lineage FindLineage(const StoreContents& contents, const std::vector<Trace>& heads,
                    snapshot::ArchiveTime now);

backup_contract::Copy CopyOf(const StoreContents& contents, const TimelineRecords& records,
                             const Trace& head);

// Ancestor: a folder that holds a cluster's history up to some time.
struct Ancestor {
  std::string folder;
  snapshot::ArchiveTime until;
};

// The folders from before each re-creation, restore and move of a cluster, the nearest first.
std::vector<Ancestor> FindAncestors(const StoreContents& contents, const std::string& folder,
                                    snapshot::ArchiveTime now);
// `folder`, followed by those of its ancestors.
std::vector<std::string> FolderAndAncestors(const StoreContents& contents,
                                            const std::string& folder, snapshot::ArchiveTime now);

}  // namespace quorate::backup::archive
