#include "operator/cluster/plan/quotas.h"

#include "foundation/base/prefix_quotas.h"
#include "operator/cluster/plan/memory.h"

namespace quorate::op::plan {

bool ManagesQuotas(const Desired& desired) {
  return desired.spec().quotas || MemoryOf(desired).quotas;
}

Result<std::string> WantedQuotas(const View& view) {
  const std::optional<api::QuotasSpec>& spec = view.spec().quotas;
  if (!spec) return std::string();
  if (view.observed().quotas && !view.observed().quotas->supported) {
    return Error{
        Code::kFailedPrecondition,
        "the members do not enforce quotas; they need server Quorate with version 0.4.0 or later"};
  }
  const auto bytes = [](const api::Quantity& limit) {
    return static_cast<std::uint64_t>(limit.Units().value_or(0));
  };
  PrefixQuotas quotas{.default_bytes = bytes(spec->default_limit)};
  for (const api::PrefixQuota& quota : spec->prefixes) {
    TRY(CheckQuotaPrefix(quota.prefix));
    quotas.prefixes[quota.prefix] = bytes(quota.limit);
  }
  return FormatQuotas(quotas);
}

std::optional<api::QuotasStatus> NextQuotasStatus(const View& view) {
  const std::optional<QuotaFacts>& facts = view.observed().quotas;
  if (!facts) return MemoryOf(view.desired()).quotas;
  if (!view.spec().quotas && facts->settings.empty()) return std::nullopt;
  return api::QuotasStatus{.fullest = facts->fullest};
}

}  // namespace quorate::op::plan
