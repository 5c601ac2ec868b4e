#include "operator/cluster/observe/database_usage.h"

#include <algorithm>
#include <vector>

#include "foundation/base/strings.h"
#include "operator/cluster/plan/space.h"
#include "proto/diagnostics.pb.h"

namespace quorate::op::observe {
namespace {

constexpr std::int64_t kNearlyFullPercent = 80;
constexpr std::int64_t kNoLongerFullPercent = 70;
constexpr std::chrono::seconds kUsageRefresh{120};
constexpr std::chrono::seconds kAlarmRefresh{3};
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

// etcd, an older Quorate and a member that does not respond give only the percentage.
plan::DatabaseFacts AskForUsage(etcdclient::Client& client, const plan::Slot& slot) {
  plan::DatabaseFacts facts{.percent_of_quota = PercentOfQuota(slot)};
  quoratepb::KeySpaceRequest request;
  request.set_limit(kNamedPrefixes);
  const auto key_space = client.Call<quoratepb::KeySpaceResponse>(
      etcdclient::kKeySpace, request,
      {.endpoint = slot.pod->endpoint, .timeout = kKeySpaceTimeout, .one_round = true});
  if (!key_space.ok()) return facts;
  std::vector<std::string> parts;
  for (const auto& usage : key_space->prefixes()) parts.push_back(DescribeUsage(usage));
  facts.largest_prefixes = strings::Join(parts, ", ");
  const auto old_bytes = static_cast<std::int64_t>(key_space->total().old_bytes());
  facts.is_full_of_live_keys =
      plan::FillsQuota(slot.server->store_bytes - old_bytes, slot.server->quota_bytes);
  return facts;
}

bool AreWatchersCurrent(etcdclient::Client& client, const plan::Observed& observed) {
  quoratepb::LoadRequest request;
  request.set_limit(1);
  return std::ranges::all_of(observed.slots, [&](const plan::Slot& slot) {
    if (!slot.server) return true;
    const auto load = client.Call<quoratepb::LoadResponse>(
        etcdclient::kLoad, request,
        {.endpoint = slot.pod->endpoint, .timeout = kKeySpaceTimeout, .one_round = true});
    return load.ok() && load->lagging_watcher_count() == 0;
  });
}

}  // namespace

void DatabaseUsage::Observe(const std::string& uid, etcdclient::Client& client,
                            io::Clock::Instant now, plan::Observed& observed) {
  const auto fullest = std::ranges::max_element(observed.slots, {}, PercentOfQuota);
  const std::int64_t percent = fullest == observed.slots.end() ? -1 : PercentOfQuota(*fullest);
  const bool has_alarm = percent >= 0 && plan::HasAlarm(*fullest->server, "NOSPACE");
  {
    const MutexLock lock(mutex_);
    if (percent >= 0 && percent < kNoLongerFullPercent) nearly_full_.erase(uid);
    const auto found = nearly_full_.find(uid);
    if (found == nearly_full_.end() && percent < kNearlyFullPercent) return;
    if (found != nearly_full_.end()) {
      const Known& known = found->second;
      const bool has_changed =
          has_alarm && (!known.had_alarm || known.revision != fullest->server->revision);
      // A member that does not respond changes nothing, so that the warning does not flap.
      if (percent < 0 || now - known.read < (has_changed ? kAlarmRefresh : kUsageRefresh))
        observed.database = known.facts;
    }
  }
  if (!observed.database) {
    observed.database = AskForUsage(client, *fullest);
    const MutexLock lock(mutex_);
    nearly_full_[uid] = {*observed.database, now, fullest->server->revision, has_alarm};
  }
  observed.database->watchers_are_current =
      has_alarm && !observed.database->is_full_of_live_keys && AreWatchersCurrent(client, observed);
}

}  // namespace quorate::op::observe
