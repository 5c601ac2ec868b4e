// The parts of the rule CompareCopies that other rules use.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

// Whether pods that have clients may keep them, as after a deletion that orphaned them.
bool KeepsItsClients(const View& view);
Verdict ReadRevision(const View& view);

// These two are in total_loss.cc. They create the EtcdRestore and wait for it; nullopt: it has
// ended.
Verdict CarryOutRestore(const View& view, const PlanMaker& plans, const StartRestore& step,
                        const std::string& why);
// Restores the newest copy without an approval, once for each EtcdCluster.
Verdict ContinueWith(const View& view, const PlanMaker& plans, const api::Choice& newest);

}  // namespace quorate::op::plan
