// Rule: the operator's rules, one function and one file each, in the order in which
// they are asked.
//
// A rule answers nothing (it does not apply), a plan with a step, a plan that waits, or a plan that
// stops all rules. operator/README.md lists what each rule does.
//
// Thread: pure.
#pragma once

#include <optional>

#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

using Verdict = std::optional<Plan>;
using Rule = Verdict (*)(const View&);

Verdict Finalize(const View& view);
Verdict Paused(const View& view);
Verdict CheckHistory(const View& view);
Verdict Reattach(const View& view);
Verdict RestoreInPlace(const View& view);
Verdict Adopt(const View& view);
Verdict IdentityConflict(const View& view);
Verdict UndoRecovery(const View& view);
Verdict Surroundings(const View& view);
Verdict CompareCopies(const View& view);
Verdict Reopen(const View& view);
Verdict HandOver(const View& view);
Verdict Hibernate(const View& view);
Verdict CheckDataSource(const View& view);
Verdict FinishInFlight(const View& view);
Verdict Recover(const View& view);
Verdict FailedRestore(const View& view);
Verdict TotalLoss(const View& view);
Verdict MigrateIn(const View& view);
Verdict Bootstrap(const View& view);
Verdict RecreatePod(const View& view);
Verdict ChangeServer(const View& view);
Verdict GrowVolumes(const View& view);
Verdict ReplaceFailed(const View& view);
Verdict TlsHandshake(const View& view);
Verdict QuorumLost(const View& view);
Verdict ReclaimSpace(const View& view);
Verdict Learner(const View& view);
Verdict Encrypt(const View& view);
Verdict Roll(const View& view);
Verdict ScaleDown(const View& view);
Verdict ScaleUp(const View& view);
Verdict Move(const View& view);
Verdict SyncQuotas(const View& view);
Verdict Nothing(const View& view);

}  // namespace quorate::op::plan
