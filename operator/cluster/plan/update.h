// Update: which disruptions are pending, their progress, and which of them the gate holds.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/gate.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Returns why the pod of this voter must be recreated, or nullopt. A pod that bootstrapped the
// cluster is restarted as a repair.
std::optional<Disruption> PendingRestart(const View& view, const MemberView& member);
// Whether the gate holds the restart of any member.
bool IsRestartHeld(const View& view);

// "Rolling update: 1 of 3 members updated", and the same for spec.server and spec.storage.
std::string RollingUpdateProgress(const View& view);
std::string ServerChangeProgress(const View& view);
std::string VolumeUpdateProgress(const View& view);

struct PausedDisruption {
  std::string what;  // the change and its progress
  Hold hold;
};
// The pending disruptions that wait for approval, a maintenance window or the fleet.
std::vector<PausedDisruption> PausedDisruptions(const View& view);

// status.update.tasks after a pass.
std::vector<api::TaskAdmission> AdmitTasks(const View& view);

// Whether `version` has a lower minor version than `other`, as 0.2.9 does compared with 0.3.0.
bool IsOlderMinor(const std::string& version, const std::string& other);

// Returns the command that reverts the version change with which this updated member fails; "" if
// the version did not change, or the data cannot be downgraded.
std::string VersionRollbackCommand(const View& view, const MemberView& updated);

}  // namespace quorate::op::plan
