// UndoBlocker, DescribeUndo: whether a cluster can revert to the members that a quorum recovery
// left behind (former_members.h).
//
// It can if the volumes of a quorum of them still exist, because every write that was acknowledged
// before the recovery is then on one of these volumes.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Returns what the undo has to wait for ("the volumes of 2 former members ..."), or "" if nothing
// blocks it.
// REQUIRES: the cluster has former members.
std::string UndoBlocker(const View& view);

// Describes what an undo loses and how to approve it; "" if an undo is not possible now.
std::string DescribeUndo(const View& view);

// The kubectl command that approves the undo.
std::string UndoCommand(const View& view);
// Whether the user has approved the undo.
bool IsUndoApproved(const View& view);

}  // namespace quorate::op::plan
