// CheckGate: the one check that every planned restart or replacement of a healthy member passes.
//
// The checks run in the order of this table, and the first one that fails holds the disruption.
//
//                      approval  window  fleet  canary  backup
//   kUpdate               x        x       x      x     for another image
//   kServerChange         x        x       x      x       x
//   kVolumeChange         x        x       x      x       x
//   kFileSystemGrowth     x        x       x
//   kRebalance                     x       x
//   kTask                          x       x
//   kDrain, kRepair
//
// A task and a rebalancing keep the spec that is being served (member_spec.h), so spec.update has
// nothing to approve, watch or back up. Two changes count as repairs: more space for a database
// that rejects writes, and the rollback of the first updated member.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Why a member is restarted or replaced.
enum class Disruption : std::uint8_t {
  kUpdate,            // its pod has an outdated spec
  kServerChange,      // spec.server
  kVolumeChange,      // another storage class, or a larger volume that cannot be expanded
  kFileSystemGrowth,  // resizing its file system requires a pod restart
  kRebalance,         // its node runs a quorum
  kTask,              // an EtcdTask
  kDrain,             // its node is being drained, and the drain would wait too
  kRepair,            // it has failed or is about to
};

// What a disruption waits for.
struct Hold {
  api::WaitReason wait_reason = api::WaitReason::kUpdateApproval;
  std::string waiting_for;    // for the status message
  std::optional<Time> until;  // nullopt: no time is known

  // Whether the wait is part of the change. Otherwise the change is paused, and the cluster is
  // Ready.
  bool in_progress() const {
    return wait_reason == api::WaitReason::kCanary || wait_reason == api::WaitReason::kBackup;
  }
};

// Returns nullopt if the gate is open. `member` is the one to be disrupted, and is nullptr only for
// kTask.
std::optional<Hold> CheckGate(const View& view, Disruption disruption, const MemberView* member);

// The reason of the condition UpdateWaits for a hold that is not in progress.
const char* ConditionReasonOf(const Hold& hold);
inline constexpr const char* kHeldByFleet = "WaitsForFleet";

}  // namespace quorate::op::plan
