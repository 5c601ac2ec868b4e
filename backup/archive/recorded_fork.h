// LocateFork: finds the archived revision from which a restore reaches a recovered timeline.
//
// The timeline's record names its fork. The parent's archive may end before that, so the marker
// (ARCHIVE.md) gets the last archived revision up to the fork.
//
// Thread: one.
#pragma once

#include <optional>

#include "backup/archive/archive_position.h"
#include "backup/contract/folder_origin.h"

namespace quorate::backup::archive {

// nullopt: no line has the parent's history, or the timeline has a marker already. `origin` need
// not be known(). Errors: the store's. REQUIRES: the live timeline is `record`, and has a fork.
Result<std::optional<ForkMarker>> LocateFork(objectstore::ObjectStore& store,
                                             const std::string& folder,
                                             const snapshot::Timelines& timelines,
                                             const backup_contract::Timeline& record,
                                             const backup_contract::FolderOrigin& origin,
                                             const ClusterState& state);

}  // namespace quorate::backup::archive
