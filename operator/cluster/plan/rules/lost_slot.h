// RecordLostSlot: recreates an EtcdMember that was deleted although its member still exists.
//
// The pod and the volume of such a member are strays, which View::members() does not show. A rule
// that stops a serving cluster calls this first, so that its checks cover every member.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Also deletes pods that belong to no member. The plan names `rule` as its rule.
Verdict RecordLostSlot(const View& view, const char* rule);

// Gives a listed member whose PVC is gone its slot back, so that ReplaceFailed replaces it.
Verdict RecordListedMembers(const View& view, const PlanMaker& plans);
// The same after an adoption, also if the adopted members are no quorum. The missing voters then
// count as lost, so the usual choices are offered.
Verdict RecordMissingMembers(const View& view, const char* rule);

// The slot name for a missing voter of which only the ID is known, as with upstream etcd.
std::string PlaceholderName(const View& view, const std::string& member_id);

}  // namespace quorate::op::plan
