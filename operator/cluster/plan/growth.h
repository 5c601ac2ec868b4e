// Growth: how the members' volumes differ from spec.storage.
//
// The requested and the actual size come from the PVC, because spec.storageSize of an EtcdMember
// never changes: it is the size that the volume was created with. A volume is expanded in place if
// its storage class allows that. Otherwise, and when the class changes, the member is replaced by
// one with a new volume (operator/cluster/plan/rules/grow_volumes.cc).
//
// Thread: pure.
#pragma once

#include <chrono>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

enum class VolumeChange {
  kNothing,
  kSize,       // its PVC can request more, or less while the expansion is still pending
  kNewVolume,  // it cannot be expanded, or has another storage class
};

// Compares the member's volume with spec.storage. A leaving member needs no change.
VolumeChange NeededVolumeChange(const View& view, const MemberView& member);

// Whether the PVC requests less than spec.storage.size.
bool IsTooSmall(const View& view, const VolumeFacts& volume);

// Whether the volume is smaller than what both its PVC and spec.storage.size request.
bool IsGrowing(const View& view, const VolumeFacts& volume);

// Returns the part of the PVC's request that the volume has reached; empty if it is not bound.
api::Quantity GrantedSize(const VolumeFacts& volume);
// Returns the largest granted size among the members that are not leaving; empty if none is known.
api::Quantity LargestGrantedSize(const View& view);

// Whether the quota is derived from spec.storage.size, and the member's volume is too small for it.
bool QuotaOutgrowsVolume(const View& view, const MemberView& member);

// The time in which a kubelet resizes the file system of a running pod, if it can.
inline constexpr auto kOnlineResizeTimeout = std::chrono::minutes(5);

// Whether the volume was expanded, but its file system is resized only when the pod is recreated.
bool NeedsNewPod(const View& view, const MemberView& member);

}  // namespace quorate::op::plan
