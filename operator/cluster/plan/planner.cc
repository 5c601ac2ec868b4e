#include <array>

#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/rules/rules.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {
namespace {

// Whether the search ends here, so that later rules are not asked. While a cluster gives way to an
// earlier state, its rule waits exclusively, because any other one would start the members again.
bool IsFinal(const Plan& plan) {
  return plan.next || plan.stopped || plan.exclusive ||
         plan.operation == api::Operation::kHibernate || plan.operation == api::Operation::kDelete;
}

// The members run on while the operator waits for a person, and would refuse each other once their
// certificates have expired. So these are renewed meanwhile, whatever the wait is for.
Plan RenewMeanwhile(const View& view, Plan wait) {
  const CertificateFacts& certificates = view.observed().certificates;
  const bool due = certificates.problem.empty() && !certificates.due.empty();
  if (wait.next || !view.formed() || !due) return wait;
  const PlanMaker plans{"surroundings", wait.operation};
  Verdict renewal = WaitIfRefused(view, plans.Act(EnsureCertificates{}, "", certificates.due));
  return renewal->next ? *std::move(renewal) : wait;
}

Plan AskRules(const View& view) {
  std::optional<Plan> wait;
  for (const Rule rule : RulesInOrder()) {
    Verdict verdict = rule(view);
    if (!verdict) continue;
    if (IsFinal(*verdict)) return *std::move(verdict);
    if (!wait || IsMoreUrgent(*verdict, *wait)) wait = std::move(verdict);
  }
  return wait ? *std::move(wait) : Plan();
}

Time SinceWhen(const Plan& plan, const api::PlanStatus& before, Time now) {
  const std::string step = plan.next ? NameOf(*plan.next) : "";
  const bool same =
      before.operation == plan.operation && before.step == step && before.member == plan.member;
  return same && before.since ? *before.since : now;
}

}  // namespace

std::span<const Rule> RulesInOrder() {
  static constexpr std::array<Rule, 29> kRules = {
      Finalize,         Paused,       Reattach,     RestoreInPlace, Adopt,
      IdentityConflict, UndoRecovery, Surroundings, Hibernate,      CheckDataSource,
      FinishInFlight,   Recover,      TotalLoss,    MigrateIn,      Bootstrap,
      RecreatePod,      ChangeServer, GrowVolumes,  ReplaceFailed,  TlsHandshake,
      QuorumLost,       ReclaimSpace, Learner,      Encrypt,        Roll,
      ScaleDown,        ScaleUp,      Move,         Nothing};
  return kRules;
}

Plan MakePlan(const Desired& desired, const Observed& observed, Time now) {
  const View view(desired, observed, now);
  Plan plan = RenewMeanwhile(view, AskRules(view));
  if (plan.operation == api::Operation::kScaleUp && view.MovesIn()) {
    plan.operation = api::Operation::kMigrate;
  }
  plan.since = SinceWhen(plan, desired.cluster.status.plan, now);
  return plan;
}

}  // namespace quorate::op::plan
