#include "server/api/monitoring/quota_report.h"

#include <set>
#include <utility>

#include "foundation/base/strings.h"
#include "server/api/admission/quota_enforcer.h"

namespace quorate::server::api {
namespace {

constexpr std::size_t kQuotaSeriesMax = 1000;

}  // namespace

quoratepb::QuotasResponse ReportQuotas(const State& state, std::size_t limit) {
  state.quotas->Refresh(state);
  const PrefixQuotas& settings = state.quotas->settings();
  quoratepb::QuotasResponse report;
  report.set_settings(FormatQuotas(settings));
  report.set_problem(state.quotas->problem());
  const mvcc::SegmentMeter* meter = state.store->meter();
  if (meter == nullptr) return report;
  std::set<std::pair<double, std::string_view>> fullest;
  const auto offer = [&](std::string_view segment, std::uint64_t bytes) {
    const auto quota = static_cast<double>(settings.LimitOf(segment));
    fullest.emplace(quota == 0 ? 1 : -static_cast<double>(bytes) / quota, segment);
    if (fullest.size() > limit) fullest.erase(std::prev(fullest.end()));
  };
  for (const auto& [segment, bytes] : settings.prefixes)
    offer(segment, meter->Of(segment).live_bytes);
  for (const auto& [segment, usage] : meter->segments()) {
    if (settings.LimitOf(segment) != 0) offer(segment, usage.live_bytes);
  }
  for (const auto& [rank, segment] : fullest) {
    const mvcc::SegmentUsage usage = meter->Of(segment);
    quoratepb::QuotaUsage& row = *report.add_prefixes();
    row.set_prefix(std::string(segment));
    row.set_limit_bytes(settings.LimitOf(segment));
    row.set_used_bytes(usage.live_bytes);
    row.set_keys(usage.keys);
    row.set_old_bytes(usage.old_bytes);
  }
  return report;
}

void CollectQuotas(const State& state, Exposition& out) {
  const QuotaEnforcer::Counts& counts = state.quotas->counts();
  out.Counter("quorate_quota_refused_writes_total",
              "Number of writes refused for the quota of a prefix.",
              static_cast<double>(counts.refused));
  out.Counter("quorate_quota_delayed_writes_total",
              "Number of writes delayed for the quota of a prefix.",
              static_cast<double>(counts.delayed));
  out.Counter("quorate_quota_compactions_total",
              "Number of early compactions that this member has proposed.",
              static_cast<double>(counts.compactions));
  if (!state.limits.prefix_metrics.value_or(true)) return;
  const quoratepb::QuotasResponse report = ReportQuotas(state, kQuotaSeriesMax);
  for (const quoratepb::QuotaUsage& usage : report.prefixes()) {
    if (usage.limit_bytes() == 0) continue;
    const std::string prefix = strings::Printable(usage.prefix());
    out.Gauge("quorate_quota_limit_bytes", "Quota of this prefix in bytes.",
              static_cast<double>(usage.limit_bytes()), {{"prefix", prefix}});
    out.Gauge("quorate_quota_used_bytes", "Size of the live keys with this prefix in bytes.",
              static_cast<double>(usage.used_bytes()), {{"prefix", prefix}});
    out.Gauge("quorate_quota_old_bytes", "Size of the old revisions with this prefix in bytes.",
              static_cast<double>(usage.old_bytes()), {{"prefix", prefix}});
  }
}

}  // namespace quorate::server::api
