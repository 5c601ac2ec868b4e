#include "operator/cluster/plan/space.h"

#include <algorithm>

#include "operator/api/cluster_defaults.h"

namespace quorate::op::plan {
namespace {

// A server rejects writes when less than --quorate-disk-reserve-bytes (64 MiB) is free, and accepts
// them again only when twice as much is free.
constexpr std::int64_t kFreeBytesMin = std::int64_t{128} << 20;

}  // namespace

bool HasAlarm(const ServerFacts& server, std::string_view alarm) {
  return std::ranges::find(server.alarms, alarm) != server.alarms.end();
}

bool HasAlarm(const View& view, std::string_view alarm) {
  return std::ranges::any_of(view.members(), [alarm](const MemberView& member) {
    return member.server() != nullptr && HasAlarm(*member.server(), alarm);
  });
}

bool HasSpaceAlarm(const View& view) {
  return HasAlarm(view, "NOSPACE");
}

std::string FullVolumes(const View& view) {
  std::string full;
  for (const MemberView& member : view.members()) {
    if (member.server() == nullptr || member.volume() == nullptr) continue;
    if (member.slot->unfit == UnfitReason::kDiskFull) continue;  // a majority has room
    const auto& free = member.server()->disk_free_bytes;
    if (free && *free < kFreeBytesMin) full += (full.empty() ? "" : ", ") + member.volume()->name;
  }
  return full;
}

// etcd raises the alarm only for its quota, so the free space on its disk does not matter.
bool KnowsFreeSpace(const View& view) {
  return std::ranges::all_of(view.members(), [](const MemberView& member) {
    const bool has_etcd = member.pod() && member.pod()->server == api::ServerKind::kEtcd;
    return !member.server() || !member.volume() || member.server()->disk_free_bytes || has_etcd;
  });
}

// Leaves 5% of the quota for the next writes.
bool FillsQuota(std::int64_t bytes, std::int64_t quota_bytes) {
  return quota_bytes > 0 && bytes > quota_bytes - quota_bytes / 20;
}

bool IsStoreFull(const View& view) {
  return std::ranges::any_of(view.members(), [](const MemberView& member) {
    const ServerFacts* server = member.server();
    return server && FillsQuota(server->store_bytes, server->quota_bytes);
  });
}

std::string QuotaFieldsOf(const api::ClusterSpec& spec) {
  const auto& grow = spec.storage.auto_grow;
  std::string size_field = grow ? "storage.autoGrow.limit" : "storage.size";
  const std::int64_t size = (grow ? grow->limit : spec.storage.size).Units().value_or(0);
  if (const auto quota = spec.config.quota_backend.Units()) {
    // The quota must not exceed the size.
    return *quota < size ? "config.quotaBackend" : "both config.quotaBackend and " + size_field;
  }
  if (grow && spec.server == api::ServerKind::kQuorate) return size_field;
  return api::QuotaBytesOf(spec) < api::kQuotaBytesMax ? "storage.size or config.quotaBackend"
                                                       : "config.quotaBackend";
}

std::string DescribeLargestPrefixes(const View& view) {
  const auto& database = view.observed().database;
  if (!database || database->largest_prefixes.empty()) return "";
  return "; the largest prefixes are " + database->largest_prefixes;
}

std::int64_t RevisionOf(const View& view) {
  std::int64_t revision = 0;
  for (const MemberView& member : view.members()) {
    if (member.server()) revision = std::max(revision, member.server()->revision);
  }
  return revision;
}

}  // namespace quorate::op::plan
