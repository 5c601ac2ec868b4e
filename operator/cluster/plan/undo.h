// UndoBlocker, UndoRecoveryChoice: whether a cluster can revert to the members that a quorum
// recovery left behind (operator/model/history.h).
//
// It can if the volumes of a quorum of them still exist, because every write that was acknowledged
// before the recovery is then on one of these volumes.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Returns what the undo has to wait for ("the volumes of 2 former members ..."), or "" if nothing
// blocks it.
// REQUIRES: the cluster has former members.
std::string UndoBlocker(const View& view);

// The plan to revert; nullopt: that is not possible now.
std::optional<api::Choice> UndoRecoveryChoice(const View& view);

// Whether the volume was retained when a restore replaced this cluster, and is still usable.
bool CanServeAgain(const VolumeFacts& volume, const std::string& cluster_id);
// The number of such volumes from before the last restore.
std::int64_t CountUndoVolumes(const View& view);
// Why the last restore cannot be undone; nullopt: it can.
std::optional<std::string> ObstacleToUndoRestore(const View& view);

}  // namespace quorate::op::plan
