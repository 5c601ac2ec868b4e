// InferLineage, InferAncestors: archive/lineage.h for folders without an origin.
//
// Such a folder is superseded only if
//   - another cluster has continued on its volumes, and has all of its writes;
//   - the user has restored another cluster in its place, after it had stopped; or
//   - it is an idle copy: it has no writes of its own, and its parent ran on after the fork.
// Times tell whether two clusters ran side by side, which makes each a cluster of its own.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <vector>

#include "backup/archive/lineage.h"

namespace quorate::backup::archive {

// The oldest cluster's tip comes first. REQUIRES: there are several heads.
Lineage InferLineage(const StoreContents& contents, const std::vector<Trace>& heads,
                     snapshot::ArchiveTime now);
std::vector<Ancestor> InferAncestors(StoreContents contents, const std::string& folder,
                                     snapshot::ArchiveTime now);

// Whether the data that `folder` labels "initial" may be on `timeline`, if the cluster IDs are
// equal. See unrecorded_history.h.
bool MayHaveLostTimeline(const StoreContents& contents, const std::string& folder,
                         const std::string& timeline);

}  // namespace quorate::backup::archive
