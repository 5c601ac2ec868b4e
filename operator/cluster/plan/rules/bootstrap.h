// SeedName, IsToBeSealed, Sealing: the first member of a cluster, and whether it is still being
// sealed.
//
// Sealing recreates the first member's pod without the flags that bootstrap a cluster or force a
// new one. Until that pod responds, a missing quorum is not a fault.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// The name of the first member, derived from the cluster's UID and its last in-place restore.
std::string SeedName(const View& view);

// Whether the cluster is bootstrapped, but the pod of its only member could still bootstrap another
// one. The Bootstrap rule will recreate that pod.
bool IsToBeSealed(const View& view);
// Returns the only member of a newly bootstrapped cluster while its first pod is being recreated as
// planned; nullptr if there is none, or something else is wrong with the member.
const MemberView* Sealing(const View& view);

}  // namespace quorate::op::plan
