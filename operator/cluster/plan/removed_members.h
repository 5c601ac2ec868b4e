// HasRemovedMember: which retained PVCs no cluster can resume on.
//
// A member that has applied its own removal is no voter, and --force-new-cluster gives it a peer
// URL that is not its pod's. A member that a recovery left behind has never seen its removal.
//
// Thread: pure.
#pragma once

#include <algorithm>

#include "operator/cluster/plan/last_members.h"

namespace quorate::op::plan {

// Only a removal records an upper bound. A PVC without a position may be of either kind.
inline bool HasRemovedMember(const VolumeSet& set) {
  return std::ranges::any_of(set.volumes, [](const VolumeFacts* volume) {
    return volume->retained && volume->removed && volume->kept_for.empty() &&
           (!volume->position || volume->position->revision_max);
  });
}

}  // namespace quorate::op::plan
