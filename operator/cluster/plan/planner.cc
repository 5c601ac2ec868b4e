#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/purpose.h"
#include "operator/cluster/plan/rules/rules.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

// For a rule that stops members, which any later rule would start again.
template <Rule StopMembers>
Verdict Alone(const View& view) {
  return Exclusively(StopMembers(view));
}

// What the user asked of the whole cluster overrides everything below. Deletion comes first, so
// that a paused cluster can be deleted.
Verdict LifecycleRules(const View& view) {
  return AskInOrder(view, {Alone<Finalize>, Paused});
}

// No member may start before it is settled which data is the cluster's. Reattaching, restoring and
// adopting change that on purpose, so only what they leave is a conflict.
Verdict IdentityRules(const View& view) {
  return AskInOrder(
      view, {CheckHistory, Reattach, RestoreInPlace, Adopt, IdentityConflict, UndoRecovery});
}

// Members need their Services and certificates, also to be stopped in order. A hibernated cluster,
// and one with a doubtful source, gets no members.
Verdict PrerequisiteRules(const View& view) {
  return AskInOrder(
      view, {Surroundings, CompareCopies, Reopen, HandOver, Alone<Hibernate>, CheckDataSource});
}

// A membership change that has begun ends before another begins. A recovery or restore goes before
// the repairs, which would restart the members that it stops.
Verdict FormationRules(const View& view) {
  return AskInOrder(view,
                    {FinishInFlight, Recover, FailedRestore, TotalLoss, MigrateIn, Bootstrap});
}

// From the cheapest repair to the costliest: another server or a larger volume may cure a member
// that would otherwise be replaced. Failed handshakes look like a lost quorum, so they come first.
Verdict RepairRules(const View& view) {
  return AskInOrder(view, {RecreatePod, ChangeServer, GrowVolumes, ReplaceFailed, TlsHandshake,
                           QuorumLost, ReclaimSpace, Learner});
}

// Planned changes need a healthy cluster. Members are updated before the size changes, so that new
// ones need no restart. Placement is an optimization. Quotas come last, so that a write that fails
// holds nothing up.
Verdict ChangeRules(const View& view) {
  return AskInOrder(view, {Encrypt, Roll, ScaleDown, ScaleUp, Move, SyncQuotas});
}

// The members run on while the operator waits for a person, and would refuse each other once their
// certificates have expired. So these are renewed meanwhile, whatever the wait is for.
Plan RenewMeanwhile(const View& view, Plan wait) {
  const CertificateFacts& certificates = view.observed().certificates;
  const bool due = certificates.problem.empty() && !certificates.due.empty();
  if (wait.step() || !view.formed() || !due) return wait;
  const PlanMaker plans{"surroundings", wait.operation};
  Verdict renewal = WaitIfRefused(view, plans.Act(EnsureCertificates{}, "", certificates.due));
  return renewal->step() ? *std::move(renewal) : wait;
}

Time SinceWhen(const Plan& plan, const api::PlanStatus& before, Time now) {
  const std::string step = plan.step() ? NameOf(*plan.step()) : "";
  const bool same =
      before.operation == plan.operation && before.step == step && before.member == plan.member;
  return same && before.since ? *before.since : now;
}

}  // namespace

Plan MakePlan(const Desired& desired, const Observed& observed, Time now) {
  const View view(desired, observed, now);
  Verdict verdict = AskInOrder(view, {LifecycleRules, IdentityRules, PrerequisiteRules,
                                      FormationRules, RepairRules, ChangeRules, Nothing});
  Plan plan = RenewMeanwhile(view, std::move(verdict).value_or(Plan()));
  if (plan.operation == api::Operation::kScaleUp && view.MovesIn()) {
    plan.operation = api::Operation::kMigrate;
  }
  plan.since = SinceWhen(plan, MemoryOf(desired).plan, now);
  StatePurpose(view, plan);
  return plan;
}

}  // namespace quorate::op::plan
