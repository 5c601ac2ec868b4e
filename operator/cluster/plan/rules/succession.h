// Succession: replaces a member that still runs. The fresh member comes first, and the old one
// leaves last, so that there is always one copy of the data more, never one less.
//
// A rule that wants another member in the place of an old one calls CreateSuccessor(). The fresh
// slot names the old member in spec.replaces, which makes it MemberView::successor. FinishInFlight
// brings the fresh member up, Learner promotes it, and then the old one is dismissed: by
// FinishInFlight, or by ReplaceFailed if it is doomed. If the reason for the change ends in the
// meantime, the change is finished all the same; only a learner with a server that is no longer
// wanted is dropped.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/gate.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

// Records the fresh member, once the gate (gate.h) is open for this disruption and no other change
// is under way.
Plan CreateSuccessor(const View& view, const PlanMaker& plans, const MemberView& old,
                     Disruption disruption, const std::string& why);

// The wait after a fresh member was dropped (placement.h); nullopt: the next attempt may start.
Verdict AwaitRetry(const View& view, const PlanMaker& plans, const MemberView& old,
                   const std::string& why);

// Whether the old member's successor votes and serves, and the cluster can do without the old one.
bool IsSuccessorReady(const View& view, const MemberView& old);

// Records that the old member leaves, because of `evidence`.
Plan RetirePredecessor(const PlanMaker& plans, const MemberView& old, const std::string& evidence,
                       const std::string& why);

}  // namespace quorate::op::plan
