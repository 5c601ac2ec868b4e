// SetWarnings: conditions that ask the user to act although the cluster is serving.
//
// A warning is present only while it is true, and changes no other condition: the cluster stays
// Ready. Each new warning is an event (transitions.cc), so a warning must not flap while pods move
// or members are briefly unresponsive.
//
// Thread: pure.
#pragma once

#include "operator/api/validate.h"
#include "operator/cluster/plan/view.h"
#include "operator/cluster/status/conditions.h"

namespace quorate::op::status {

// The cluster can revert to the members that a quorum recovery left behind.
inline constexpr const char* kRecoveryCanBeUndone = "RecoveryCanBeUndone";

void SetWarnings(const plan::View& view, const std::vector<api::Violation>& upkeep,
                 Conditions& out);

}  // namespace quorate::op::status
