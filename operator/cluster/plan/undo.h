// UndoBlocker, DescribeUndo: whether a cluster can go back to the members that it left
// behind when it recovered from a lost quorum (operator/model/former_members.h).
//
// It can if their volumes are there and belong to a quorum of them: then every write that was
// acknowledged before the recovery is on one of these volumes.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// What the cluster has to wait for before it can go back, as "the volumes of b to ..."; "": it can.
// REQUIRES: the cluster has left members behind.
std::string UndoBlocker(const View& view);

// What going back costs, and how a person agrees to it; "": the cluster cannot go back now.
std::string DescribeUndo(const View& view);

// A person agrees with this command.
std::string UndoCommand(const View& view);
// Whether a person has agreed.
bool IsUndoApproved(const View& view);

}  // namespace quorate::op::plan
