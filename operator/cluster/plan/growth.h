// Growth: what the members' volumes lack, compared with spec.storage.
//
// The claim itself says how large a volume is to be and is, because the slot's record never
// changes: spec.storageSize of an EtcdMember is the size that its volume was made with. A volume
// grows in place if its storage class allows that. If not, and for another class, the member gets a
// successor on a new volume (rules/grow_volumes.cc).
//
// Thread: pure.
#pragma once

#include <chrono>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

enum class VolumeChange {
  kNothing,
  kSize,       // its PVC can request more, or less while the volume has not grown yet
  kNewVolume,  // it cannot, or it has another storage class
};

// Compares the member's volume with spec.storage. A member that leaves lacks nothing.
VolumeChange NeededVolumeChange(const View& view, const MemberView& member);

// Whether the PVC requests less than spec.storage.size.
bool IsTooSmall(const View& view, const VolumeFacts& volume);

// Whether the volume has less than both its PVC and spec.storage.size ask for.
bool IsGrowing(const View& view, const VolumeFacts& volume);

// As much of the PVC's request as the volume has reached; empty: it is not bound.
api::Quantity GrantedSize(const VolumeFacts& volume);
// The largest one of the members that stay; empty: none is known.
api::Quantity LargestGrantedSize(const View& view);

// Whether the quota follows from spec.storage.size, and the member's volume is too small for it.
bool QuotaOutgrowsVolume(const View& view, const MemberView& member);

// Within this time a kubelet lets the file system of a running pod grow, if it can.
inline constexpr auto kOnlineResizeTimeout = std::chrono::minutes(5);

// Whether the volume has grown, but its file system does not grow before the pod is made again.
bool NeedsNewPod(const View& view, const MemberView& member);

}  // namespace quorate::op::plan
