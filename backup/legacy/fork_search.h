// SearchFork: finds the last archived revision that a recovered cluster still has.
//
// Before release 0.7, nobody recorded how much a recovery or an undo had lost. So the cluster's
// history is compared with the ends of the earlier lines of its ID, revision by revision, up to the
// first difference. Deletions alone prove nothing, because an expiring lease repeats them.
//
// Thread: one.
#pragma once

#include <optional>
#include <string>

#include "backup/archive/archive_position.h"

namespace quorate::backup::archive {

// Returns nullopt if no fork can be proven, or if the live timeline has a marker already. If
// `folder` lacks the fork, it is sought on `parent_timeline` in the other folders of its name,
// unless that is empty. Errors: the store's.
Result<std::optional<ForkMarker>> SearchFork(objectstore::ObjectStore& store,
                                             const std::string& folder,
                                             const snapshot::Timelines& timelines,
                                             const std::string& parent_timeline,
                                             const FollowedMember& member,
                                             const ClusterState& state, const FindKey& find_key,
                                             bool sealed_only);

}  // namespace quorate::backup::archive
