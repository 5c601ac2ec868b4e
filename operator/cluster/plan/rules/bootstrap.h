// SeedName; IsToBeSealed, Sealing: whether a cluster that was just formed is still being sealed.
//
// Sealing makes the pod of the first member again, so that it can no longer form a cluster, or make
// itself the only member of one. Until that pod answers, a missing quorum is no fault.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// The name of the first member. It follows from the cluster and its last return to an earlier
// state.
std::string SeedName(const View& view);

// The cluster is formed, but the pod of its only member could still form another one. Rule 6 will
// make that pod again.
bool IsToBeSealed(const View& view);
// The only member of a cluster that was just formed, while its first pod is being made again as
// planned. nullptr: there is none, or something else is wrong with the member.
const MemberView* Sealing(const View& view);

}  // namespace quorate::op::plan
