// ServerOf, DesiredFor: which server a member runs, Quorate's or etcd.
//
// A member keeps the server that wrote its data, so that its pod can be recreated at any time. If
// spec.server requests the other one, a new member replaces it
// (operator/cluster/plan/rules/change_server.cc). Until then, DesiredFor() gives the spec for its
// pod: the current one, but with the member's own server and the image that it ran last.
//
// Thread: pure.
#pragma once

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// A slot whose volume holds no member data yet gets the server that the spec requests.
api::ServerKind ServerOf(const Desired& desired, const Slot& slot);
// Whether the member has a slot and runs a different server than the spec requests.
bool HasOtherServer(const View& view, const MemberView& member);

Desired DesiredFor(const Desired& desired, const Slot& slot);

}  // namespace quorate::op::plan
