#include "operator/cluster/observe/database_usage.h"

#include <algorithm>
#include <vector>

#include "foundation/base/strings.h"
#include "proto/diagnostics.pb.h"

namespace quorate::op::observe {
namespace {

constexpr std::int64_t kNearlyFullPercent = 80;
constexpr std::int64_t kNoLongerFullPercent = 70;
constexpr auto kUsageRefresh = std::chrono::minutes(2);
constexpr auto kKeySpaceTimeout = std::chrono::seconds(5);
constexpr std::uint32_t kNamedPrefixes = 3;

std::int64_t PercentOfQuota(const plan::Slot& slot) {
  const bool is_known = slot.server && slot.server->quota_bytes > 0;
  return is_known ? 100 * slot.server->store_bytes / slot.server->quota_bytes : -1;
}

std::string DescribeUsage(const quoratepb::PrefixUsage& usage) {
  const bool is_small = usage.bytes() < (std::uint64_t{1} << 20U);
  const std::string size = is_small ? std::to_string(usage.bytes() >> 10U) + "Ki"
                                    : std::to_string(usage.bytes() >> 20U) + "Mi";
  const std::uint64_t old_percent =
      100 * usage.old_bytes() / std::max<std::uint64_t>(usage.bytes(), 1);
  return (usage.prefix().empty() ? "keys without a prefix" : strings::Printable(usage.prefix())) +
         " (" + size + ", " + std::to_string(old_percent) + "% old revisions)";
}

// Empty for etcd, for an older Quorate, and for a member that does not respond.
std::string AskForLargestPrefixes(etcdclient::Client& client, const std::string& endpoint) {
  quoratepb::KeySpaceRequest request;
  request.set_limit(kNamedPrefixes);
  const auto key_space = client.Call<quoratepb::KeySpaceResponse>(
      etcdclient::kKeySpace, request,
      {.endpoint = endpoint, .timeout = kKeySpaceTimeout, .one_round = true});
  if (!key_space.ok()) return "";
  std::vector<std::string> parts;
  for (const auto& usage : key_space->prefixes()) parts.push_back(DescribeUsage(usage));
  return strings::Join(parts, ", ");
}

}  // namespace

void DatabaseUsage::Observe(const std::string& uid, etcdclient::Client& client,
                            io::Clock::Instant now, plan::Observed& observed) {
  const auto fullest = std::ranges::max_element(observed.slots, {}, PercentOfQuota);
  const std::int64_t percent = fullest == observed.slots.end() ? -1 : PercentOfQuota(*fullest);
  {
    const MutexLock lock(mutex_);
    if (percent >= 0 && percent < kNoLongerFullPercent) nearly_full_.erase(uid);
    const auto known = nearly_full_.find(uid);
    if (known == nearly_full_.end() && percent < kNearlyFullPercent) return;
    // A member that does not respond changes nothing, so that the warning does not flap.
    if (known != nearly_full_.end() && (percent < 0 || now < known->second.expires)) {
      observed.database = known->second.facts;
      return;
    }
  }
  observed.database =
      plan::DatabaseFacts{percent, AskForLargestPrefixes(client, fullest->pod->endpoint)};
  const MutexLock lock(mutex_);
  nearly_full_[uid] = {*observed.database, now + kUsageRefresh};
}

}  // namespace quorate::op::observe
