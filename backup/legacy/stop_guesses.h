// Stop guesses: what restore/stop_history.h must infer for folders without an origin.
//
// Thread: pure functions.
#pragma once

#include <set>
#include <string>

#include "backup/restore/stop_history.h"

namespace quorate::backup::restore {

// Whether an object of this time shows that the cluster has run again since the closing.
bool SeemsReopened(const snapshot::StoredClosing& record, snapshot::ArchiveTime latest);
bool SeemsToStartAfter(const snapshot::StoredTimeline& timeline,
                       const snapshot::StoredClosing& record);
std::set<std::string> InferDescendants(const archive::StoreContents& contents, const Move& move);
// Whether the folder's archive has been silent for so long that its cluster has stopped.
bool SeemsStopped(snapshot::ArchiveTime archive_end, snapshot::ArchiveTime now);

}  // namespace quorate::backup::restore
