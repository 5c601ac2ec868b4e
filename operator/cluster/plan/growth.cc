#include "operator/cluster/plan/growth.h"

#include <algorithm>

#include "operator/api/cluster_defaults.h"

namespace quorate::op::plan {
namespace {

std::int64_t Bytes(const api::Quantity& quantity) {
  return quantity.Units().value_or(0);
}

// If the spec has no storage class, volumes keep the one they have. "" means no class, except to
// the older operator that recorded slots without one: there it meant the default class.
bool HasOtherClass(const View& view, const VolumeFacts& volume) {
  const auto& wanted = view.spec().storage.storage_class_name;
  if (!wanted || volume.storage_class == *wanted) return false;
  return !wanted->empty() || std::ranges::all_of(view.observed().slots, [](const Slot& slot) {
    return slot.object.spec.storage_class_name.has_value();
  });
}

}  // namespace

VolumeChange NeededVolumeChange(const View& view, const MemberView& member) {
  const VolumeFacts* volume = member.volume();
  if (member.leaving || member.successor || member.doomed || volume == nullptr)
    return VolumeChange::kNothing;
  if (!volume->bound || volume->terminating) return VolumeChange::kNothing;
  if (HasOtherClass(view, *volume)) return VolumeChange::kNewVolume;
  if (IsTooSmall(view, *volume)) {
    return volume->can_grow.value_or(true) ? VolumeChange::kSize : VolumeChange::kNewVolume;
  }
  // Kubernetes allows a request that was not granted to be lowered to any size above the capacity.
  const bool lowered = Bytes(volume->asked) > Bytes(view.spec().storage.size) &&
                       IsGrowing(view, *volume) && !volume->resize_pending_since;
  return lowered ? VolumeChange::kSize : VolumeChange::kNothing;
}

bool IsTooSmall(const View& view, const VolumeFacts& volume) {
  return !volume.asked.empty() && Bytes(volume.asked) < Bytes(view.spec().storage.size);
}

bool IsGrowing(const View& view, const VolumeFacts& volume) {
  return volume.bound && !volume.present.empty() &&
         Bytes(volume.present) < std::min(Bytes(volume.asked), Bytes(view.spec().storage.size));
}

// A volume whose file system resize is pending has already been expanded. A volume may also be
// larger than requested, and the spec does not have to match that.
api::Quantity GrantedSize(const VolumeFacts& volume) {
  if (!volume.bound) return {};
  const bool granted = volume.present.empty() || volume.resize_pending_since ||
                       Bytes(volume.present) >= Bytes(volume.asked);
  return granted ? volume.asked : volume.present;
}

api::Quantity LargestGrantedSize(const View& view) {
  api::Quantity largest;
  for (const MemberView& member : view.members()) {
    if (member.volume() == nullptr || member.leaving) continue;
    const api::Quantity size = GrantedSize(*member.volume());
    if (Bytes(size) > Bytes(largest)) largest = size;
  }
  return largest;
}

bool QuotaOutgrowsVolume(const View& view, const MemberView& member) {
  if (member.volume() == nullptr) return false;
  const api::Quantity size = GrantedSize(*member.volume());
  if (size.empty() || Bytes(size) >= Bytes(view.spec().storage.size)) return false;
  const std::int64_t quota = api::QuotaBytesOf(view.spec());
  if (member.server() && member.server()->quota_bytes >= quota) return false;  // already applied
  api::ClusterSpec granted = view.spec();
  granted.storage.size = size;
  return api::QuotaBytesOf(granted) < quota;
}

bool NeedsNewPod(const View& view, const MemberView& member) {
  const VolumeFacts* volume = member.volume();
  const PodFacts* pod = member.pod();
  if (volume == nullptr || pod == nullptr || !pod->created) return false;
  const auto& since = volume->resize_pending_since;
  return since && *pod->created < *since && view.now() - *since >= kOnlineResizeTimeout;
}

}  // namespace quorate::op::plan
