// SyncQuotas: writes spec.quotas to the cluster whenever the members enforce something else, as
// after a restore. It is an ordinary write, so it waits while the cluster accepts none.
#include <algorithm>

#include "operator/cluster/plan/quotas.h"
#include "operator/cluster/plan/rules/verdicts.h"

namespace quorate::op::plan {

Verdict SyncQuotas(const View& view) {
  const std::optional<QuotaFacts>& facts = view.observed().quotas;
  if (!facts || !view.HasQuorum() || view.spec().config.read_only) return std::nullopt;
  const bool rejects_writes = std::ranges::any_of(view.members(), [](const MemberView& member) {
    return member.server() != nullptr && (member.server()->read_only || member.server()->closed ||
                                          !member.server()->alarms.empty());
  });
  const Result<std::string> wanted = WantedQuotas(view);
  if (rejects_writes || !wanted.ok() || *wanted == facts->settings) return std::nullopt;
  constexpr PlanMaker kSyncQuotas{"sync quotas", api::Operation::kNone};
  return WaitIfRefused(
      view, kSyncQuotas.Act(SetQuotas{*wanted}, "", "the quotas in force differ from spec.quotas"));
}

}  // namespace quorate::op::plan
