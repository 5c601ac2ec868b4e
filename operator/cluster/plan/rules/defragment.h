// DefragmentNextMember: after a compaction, where members do not give the space back by themselves.
//
// The store of etcd's own server keeps its size when history is compacted, and the quota counts
// that size. Only a defragmentation makes it smaller, and etcd answers nobody meanwhile. So one
// member does it at a time, the leader last, and only while all others are healthy.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

// compacted: when the history was told to go. nullopt: no member has much to give back.
Verdict DefragmentNextMember(const View& view, const PlanMaker& plans, const std::string& why,
                             Time compacted);

}  // namespace quorate::op::plan
