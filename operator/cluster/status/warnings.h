// SetWarnings: conditions that ask a person to act although the cluster serves.
//
// A warning is present only while it is true, and changes no other condition: the cluster stays
// Ready. Each warning that appears is one event (operator/controllers/cluster/transitions.cc). So a
// warning must not come and go while pods move or members do not answer for a moment.
//
// Thread: pure.
#pragma once

#include "operator/cluster/plan/view.h"
#include "operator/cluster/status/conditions.h"

namespace quorate::op::status {

// The cluster can go back to the members that it left behind when it recovered from a lost quorum.
inline constexpr const char* kRecoveryCanBeUndone = "RecoveryCanBeUndone";

void SetWarnings(const plan::View& view, Conditions& out);

}  // namespace quorate::op::status
