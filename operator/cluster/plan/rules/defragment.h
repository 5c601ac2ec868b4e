// DefragmentNextMember: shrinks the databases of etcd members after a compaction.
//
// etcd's database file keeps its size when history is compacted, and the quota counts that size.
// Only a defragmentation shrinks it, and etcd does not respond meanwhile. So members are
// defragmented one at a time, the leader last, and only while all others are healthy.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

// `compacted` is when the compaction was requested. Returns nullopt if no member would shrink much.
Verdict DefragmentNextMember(const View& view, const PlanMaker& plans, const std::string& why,
                             Time compacted);
// Whether DefragmentNextMember() has a step or a wait.
bool IsDefragmentationPending(const View& view, Time compacted);

}  // namespace quorate::op::plan
