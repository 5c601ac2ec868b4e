// Restore plan: what an in-place restore or an undo would do to its cluster, and what rules it out.
//
// Thread: pure. All functions require that the cluster exists.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "operator/controllers/restore/restore_decision.h"

namespace quorate::op::controllers::restore {

// Why the cluster cannot be restored now, although it may go on serving.
std::optional<std::string> ObstacleInCluster(const RestoreInput& input);
// Why the cluster's last restore cannot be undone.
std::optional<std::string> ObstacleToUndo(const RestoreInput& input);

// For how long the cluster has had no quorum; nullopt: it may have one, or it has no members yet.
std::optional<api::Duration> OutageOf(const RestoreInput& input);
// Whether the current volumes have a quorum, so that the cluster could go back to them.
bool WillBeUndoable(const RestoreInput& input);
// The newest revision that the cluster is known to have reached; 0 if nothing is known.
std::int64_t NewestRevision(const RestoreInput& input);

// The plan, without its ID. REQUIRES: the status has the restore point.
api::Choice MakeRestorePlan(const RestoreInput& input);

}  // namespace quorate::op::controllers::restore
