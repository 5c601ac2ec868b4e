// ServerOf, DesiredFor: which program a member runs, Quorate's server or etcd itself.
//
// A member stays with the program that wrote its data, so that its pod can be made again at any
// time. If spec.server asks for the other one, a fresh member takes its place
// (rules/change_server.cc). Until then DesiredFor() says how its pod is made: as the spec asks, but
// with its own program, from the image that it ran last.
//
// Thread: pure.
#pragma once

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// A slot whose volume has no member's data yet gets the program that the spec asks for.
api::ServerKind ServerOf(const Desired& desired, const Slot& slot);
// Whether the member has a slot and runs another program than the spec asks for.
bool HasOtherServer(const View& view, const MemberView& member);

Desired DesiredFor(const Desired& desired, const Slot& slot);

}  // namespace quorate::op::plan
