// Rule, RulesInOrder: the operator's rules, one function and one file each, in the order in which
// they are asked.
//
// A rule answers nothing (it does not apply), a plan with a step, a plan that waits, or a plan that
// stops all rules. Its comment has its number, which operator/README.md and the status use too.
// Number 9 is free for a rule that does not exist yet: corruption.
//
// Thread: pure.
#pragma once

#include <optional>
#include <span>

#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

using Verdict = std::optional<Plan>;
using Rule = Verdict (*)(const View&);

Verdict Finalize(const View& view);          // 1
Verdict Paused(const View& view);            // 2
Verdict Reattach(const View& view);          // objects that were re-created with new UIDs
Verdict RestoreInPlace(const View& view);    // the cluster returns to an earlier state
Verdict Adopt(const View& view);             // volumes that an earlier cluster of this name left
Verdict IdentityConflict(const View& view);  // 3
Verdict UndoRecovery(const View& view);      // goes back to members that a recovery left behind
Verdict Surroundings(const View& view);      // finalizer, Services, cluster id, budget, labels
Verdict Hibernate(const View& view);         // replicas is 0: stops pods, keeps members and volumes
Verdict FinishInFlight(const View& view);    // 4
Verdict Recover(const View& view);           // 5
Verdict TotalLoss(const View& view);         // no member has data left: returns to a backup
Verdict MigrateIn(const View& view);         // joins the etcd cluster that the data comes from
Verdict Bootstrap(const View& view);         // 6
Verdict RecreatePod(const View& view);       // 7
Verdict ChangeServer(const View& view);      // spec.server: the members run another program
Verdict GrowVolumes(const View& view);       // 8
Verdict ReplaceFailed(const View& view);     // 10
Verdict TlsHandshake(const View& view);      // members run, but TLS handshakes with them fail
Verdict QuorumLost(const View& view);        // 11
Verdict ReclaimSpace(const View& view);      // 12
Verdict Learner(const View& view);           // 13
Verdict Encrypt(const View& view);           // 14
Verdict Roll(const View& view);              // 15
Verdict ScaleDown(const View& view);         // 16
Verdict ScaleUp(const View& view);           // 17
Verdict Move(const View& view);              // 18
Verdict Nothing(const View& view);           // 19

std::span<const Rule> RulesInOrder();

}  // namespace quorate::op::plan
