#include "operator/cluster/observe/quota_usage.h"

#include "foundation/base/strings.h"
#include "proto/diagnostics.pb.h"

namespace quorate::op::observe {

// The usage is in whole percent, so that the status does not change with every write.
std::optional<plan::QuotaFacts> ReadQuotas(etcdclient::Client& client,
                                           const etcdclient::CallOptions& options) {
  constexpr std::uint32_t kListedPrefixes = 10;
  quoratepb::QuotasRequest request;
  request.set_limit(kListedPrefixes);
  const auto quotas = client.Call<quoratepb::QuotasResponse>(etcdclient::kQuotas, request, options);
  if (!quotas.ok()) {
    if (quotas.error().code == Code::kUnimplemented) return plan::QuotaFacts{.supported = false};
    return std::nullopt;
  }
  plan::QuotaFacts facts{.settings = quotas->settings()};
  for (const quoratepb::QuotaUsage& usage : quotas->prefixes()) {
    if (usage.limit_bytes() == 0) continue;
    facts.fullest.push_back({.prefix = strings::Printable(usage.prefix()),
                             .limit = api::CanonicalText({std::to_string(usage.limit_bytes())}),
                             .used_percent = static_cast<std::int64_t>(100 * usage.used_bytes() /
                                                                       usage.limit_bytes())});
  }
  return facts;
}

}  // namespace quorate::op::observe
