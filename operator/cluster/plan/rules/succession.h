// Succession: replaces a member that is still running. The new member is added before the old one
// is removed, so that the number of copies of the data never drops.
//
// A rule that wants to replace a member calls CreateSuccessor(). The new slot names the old member
// in spec.replaces, which makes it MemberView::successor. FinishInFlight starts the new member,
// Learner promotes it, and then the old one is removed: by FinishInFlight, or by ReplaceFailed if
// it is doomed. If the reason for the change disappears in the meantime, the change is still
// completed; only a learner whose server is no longer wanted is dropped.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/gate.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

// Creates the new member's slot, once the gate (gate.h) is open for this disruption and no other
// change is in progress.
Plan CreateSuccessor(const View& view, const PlanMaker& plans, const MemberView& old,
                     Disruption disruption, const std::string& why);

// The backoff after a new member was dropped (placement.h); nullopt if the next attempt may start.
Verdict AwaitRetry(const View& view, const PlanMaker& plans, const MemberView& old,
                   const std::string& why);

// Whether the old member's successor is a healthy voter, and the old member can be removed safely.
bool IsSuccessorReady(const View& view, const MemberView& old);

// Marks the old member as leaving, with `evidence` as the reason.
Plan RetirePredecessor(const PlanMaker& plans, const MemberView& old, const std::string& evidence,
                       const std::string& why);

}  // namespace quorate::op::plan
