// PodPartsFor, DesiredForPod: which spec a member's next pod is created from.
//
// A pod that is recreated after an eviction, a deletion or a task must not apply a pending update,
// and must not undo one that the member already has. So every EtcdMember records the pod-related
// spec fields (served_spec.h) of its last pod in the annotation quorate.dev/pod-spec, and only a
// restart that has passed the gate (gate.h) changes them. A new member inherits the spec of the
// member that it replaces, or else the one that is being served. A member created by an older
// operator has no record, and uses status.update.servedSpec.
//
// Thread: pure.
#pragma once

#include <string>
#include <string_view>

#include "operator/cluster/plan/step.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

inline constexpr std::string_view kAnnotationPodSpec = "quorate.dev/pod-spec";

// Whether an in-place restore must not apply the current spec, because that is not approved.
bool RestoresWithServedSpec(const Desired& desired);

// Returns "" if the pod is created from the current spec.
std::string PodPartsFor(const Desired& desired, const Observed& observed, const CreatePod& step);
// The same as a Desired, with the server that can read the member's data (server_kind.h).
Desired DesiredForPod(const Desired& desired, const Observed& observed, const CreatePod& step);

// Whether a member that is not running gets the current spec, which may fix it. It does if the gate
// is open, and in any case after repair.gracePeriod. The gate protects only a cluster that serves:
// without a quorum, a spec that changes what the member fails on applies at once.
bool MayRepairByUpdate(const View& view, const MemberView& member);
// "; NAME gets the current spec at TIME ..." if only the grace period keeps the member from it;
// otherwise "".
std::string DescribeDelayedUpdate(const View& view, const MemberView& member);

// Whether the scheduler and the ResourceQuotas treat the pods of both specs alike.
bool HasSamePlacement(const api::ClusterSpec& one, const api::ClusterSpec& other);

// For a member without a pod: its recorded spec, and whether the current one may be used instead.
PodSource SourceForMissingPod(const View& view, const MemberView& member);

}  // namespace quorate::op::plan
