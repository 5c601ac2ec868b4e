// StatePurpose: adds to a plan what the rules that share one piece of work cannot say alone.
//
// Five rules take part in the replacement of a failed member. Its stage is read from the
// EtcdMembers, which record the intent before each action.
//
// Thread: pure.
#pragma once

#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

void StatePurpose(const View& view, Plan& plan);

// Whether the plan is of a kind that repairs a failure.
bool IsRepair(const Plan& plan);

// Whether a new member has taken the place of this one, and has not failed to join.
bool IsReplaced(const View& view, const MemberView& gone);

// Whether the member was created to replace a failed one, and has not been ready yet.
bool IsNewReplacement(const MemberView& member);

}  // namespace quorate::op::plan
