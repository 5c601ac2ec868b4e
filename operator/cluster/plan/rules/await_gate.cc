#include "operator/cluster/plan/rules/await_gate.h"

#include <utility>

#include "operator/cluster/plan/rules/planned_backup.h"

namespace quorate::op::plan {

Plan AwaitGate(const View& view, const PlanMaker& plans, const Hold& hold, const MemberView& member,
               const std::string& why, std::vector<std::string> then) {
  Plan wait = plans.Wait(member.name, why, hold.waiting_for, hold.wait_reason);
  wait.look_again = hold.until;
  if (hold.wait_reason == api::WaitReason::kBackup) {
    wait = AwaitBackup(view, plans, view.observed().update_backup,
                       {.store = view.spec().update.backup_store_ref->name,
                        .member = member.name,
                        .why = why,
                        .then = std::move(then)})
               .value_or(wait);
  }
  if (!hold.in_progress() || (wait.NeedsUser() && !wait.IsRefused()))
    wait.operation = api::Operation::kNone;
  return wait;
}

}  // namespace quorate::op::plan
