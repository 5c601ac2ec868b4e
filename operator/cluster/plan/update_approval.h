// IsUpdateApproved: the approval that spec.update.policy Manual asks for.
//
// An approval (approval.h) names one change by its ID. The ID of a rolling update is the
// pod revision. The ID of a volume change also covers the storage class and size, and approves the
// rolling update too.
//
// An approval expires when the operator sees a spec that it does not name, and
// status.update.expiredApproval records that. If the edit is reverted, the same change gets a
// second ID, so that it can be approved again. The operator never removes the annotation, because a
// GitOps tool would put it back.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

enum class UpdateScope : std::uint8_t { kPods, kVolumes };

// Always true with policy Auto.
bool IsUpdateApproved(const Desired& desired, UpdateScope scope);
// Whether the pods would change with the current spec, and that is not approved.
bool HasUnapprovedUpdate(const Desired& desired);

// The value of the annotation that approves everything that is pending.
std::string UpdateApprovalId(const View& view);

// The update that waits for approval; nullopt: there is none.
std::optional<api::Choice> UpdateChoice(const View& view);

// status.update.expiredApproval after a pass.
std::string NextExpiredApproval(const View& view);

}  // namespace quorate::op::plan
