// Inherited history: what a cluster's ancestors (lineage.h) hold of its past. With it, restores and
// listings reach across a re-creation or a move, although each cluster has its own folder.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <vector>

#include "backup/archive/restore_plan.h"

namespace quorate::backup::archive {

// As ChooseRestorePlan, but a target that the cluster's own folders lack may be in an ancestor.
Result<RestorePlan> ChoosePlanInHistory(const StoreContents& contents, const RestoreTarget& target,
                                        snapshot::ArchiveTime now);

// For listings: the ancestors are no longer foreign, and end where the cluster has left them.
StoreContents WithInheritedHistory(StoreContents contents, snapshot::ArchiveTime now);

// The ranges of `folder`, each extended by those of earlier folders that it continues.
std::vector<RecoveryRange> JoinInheritedRanges(const std::vector<RecoveryRange>& ranges,
                                               const std::string& folder);

}  // namespace quorate::backup::archive
