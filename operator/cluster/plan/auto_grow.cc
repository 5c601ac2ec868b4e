#include "operator/cluster/plan/auto_grow.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "operator/cluster/plan/growth.h"
#include "operator/cluster/plan/memory.h"

namespace quorate::op::plan {
namespace {

constexpr std::int64_t kGi = std::int64_t{1} << 30;
constexpr std::int64_t kSmallStep = std::int64_t{64} << 20;
// A member rejects writes when less than 64 MiB are free, which on a small volume happens before
// the threshold is reached. The other 128 MiB absorb writes until the volume has been expanded.
constexpr std::int64_t kFreeToWriteMin = std::int64_t{192} << 20;

std::int64_t BytesIn(const api::Quantity& quantity) {
  return quantity.Units().value_or(0);
}

// Returns the volume's usage in percent, or nullopt if it is unknown or a resize would not change
// it.
std::optional<std::int64_t> UsagePercent(const MemberView& member) {
  const ServerFacts* server = member.server();
  const VolumeFacts* volume = member.volume();
  if (server == nullptr || volume == nullptr || volume->resize_pending_since) return std::nullopt;
  const std::int64_t size = BytesIn(volume->present.empty() ? volume->asked : volume->present);
  if (size <= 0) return std::nullopt;
  if (!server->disk_total_bytes || !server->disk_free_bytes) {
    return server->store_bytes * 100 / (size / 10 * 8);
  }
  // A larger file system is the node's own, and a smaller one has not been expanded yet.
  const std::int64_t total = *server->disk_total_bytes;
  if (total > size / 10 * 11 || total < size / 4 * 3) return std::nullopt;
  return (total - *server->disk_free_bytes) * 100 / total;
}

bool IsNearlyFull(const View& view, const MemberView& member) {
  const auto use = UsagePercent(member);
  if (!use) return false;
  const ServerFacts& server = *member.server();
  const bool reports_disk = server.disk_total_bytes && server.disk_free_bytes;
  return *use >= view.spec().storage.auto_grow->threshold ||
         (reports_disk && *server.disk_free_bytes < kFreeToWriteMin);
}

// Returns the member with the fullest volume if that volume is nearly full, otherwise nullptr.
const MemberView* Fullest(const View& view) {
  const MemberView* fullest = nullptr;
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.leaving || member.doomed) continue;
    if (!IsNearlyFull(view, member)) continue;
    if (fullest == nullptr || *UsagePercent(member) > *UsagePercent(*fullest)) fullest = &member;
  }
  return fullest;
}

// Whether the last expansion is still in progress: a PVC has not reached the size yet, or a member
// is still being replaced by one with a larger volume.
bool IsExpansionInProgress(const View& view) {
  return std::ranges::any_of(view.members(), [&](const MemberView& member) {
    const VolumeFacts* volume = member.volume();
    return !member.leaving && volume != nullptr &&
           (member.successor || NeededVolumeChange(view, member) != VolumeChange::kNothing ||
            IsGrowing(view, *volume));
  });
}

// Adds 50%. Some providers allow only one expansion in six hours, so a small step would not last.
api::Quantity NextSize(const api::StorageSpec& storage) {
  const std::int64_t size = BytesIn(storage.size);
  const std::int64_t unit = size >= 4 * kGi ? kGi : kSmallStep;
  const std::int64_t next = (size + size / 2 + unit - 1) / unit * unit;
  if (next >= BytesIn(storage.auto_grow->limit)) return storage.auto_grow->limit;
  return {api::CanonicalText({std::to_string(next)})};
}

}  // namespace

api::GrowthStatus NextGrowth(const View& view) {
  const api::GrowthStatus& record = MemoryOf(view.desired()).growth;
  const api::StorageSpec& storage = view.spec().storage;
  const bool serves = view.formed() && !view.desired().deleted() && view.HasQuorum();
  if (!storage.auto_grow || !serves || view.spec().replicas == 0) return record;
  const api::Quantity granted = LargestGrantedSize(view);
  if (BytesIn(granted) > BytesIn(storage.size)) {  // the status was lost
    return {granted, view.now(), "a volume already has this size"};
  }
  if (BytesIn(storage.size) >= BytesIn(storage.auto_grow->limit) || IsExpansionInProgress(view))
    return record;
  const MemberView* fullest = Fullest(view);
  if (fullest == nullptr) return record;
  return {NextSize(storage), view.now(),
          "the volume of " + fullest->name + " was " + std::to_string(*UsagePercent(*fullest)) +
              "% full"};
}

std::string FullAtLimit(const View& view) {
  std::string full;
  const api::StorageSpec& storage = view.spec().storage;
  if (!storage.auto_grow || BytesIn(storage.size) < BytesIn(storage.auto_grow->limit)) return full;
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.leaving) continue;
    if (!IsNearlyFull(view, member)) continue;
    full += (full.empty() ? "" : ", ") + member.name;
  }
  return full;
}

}  // namespace quorate::op::plan
