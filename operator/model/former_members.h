// FormerMembers: the members that a quorum recovery left behind, and the record of their volumes.
//
// After a permanent loss of quorum, a cluster is recovered from one member
// (operator/cluster/plan/rules/recover.cc). From then on it has two sets of members with the same
// cluster ID: the current one, and the one on the volumes that were left behind. The two sets must
// never run at the same time. So the EtcdCluster records the volumes of the inactive set, and no
// member is ever started on one of them.
//
// The user can undo the recovery. A single write then swaps the two sets, and the current volumes
// become the ones that are left behind (operator/cluster/plan/rules/undo_recovery.cc).
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/etcd_cluster.h"
#include "operator/api/values.h"

namespace quorate::op::model {

// On the EtcdCluster: the record.
inline constexpr std::string_view kAnnotationFormerMembers = "quorate.dev/former-members";
// Set by the user on the EtcdCluster, to the cluster's own UID, to approve one undo.
inline constexpr std::string_view kAnnotationUndoRecovery = "quorate.dev/undo-recovery";

struct FormerVolume {
  std::string uid;  // of the PVC; empty if the member had lost it
  std::string member;
  bool votes = false;  // it holds the data of a voter, and that data is not known to be damaged

  bool operator==(const FormerVolume&) const = default;
};

struct FormerMembers {
  std::int32_t voters = 0;  // of the inactive set; 0 if none is recorded
  std::vector<FormerVolume> volumes;
  std::optional<api::Time> since;  // when the cluster left them behind
  // Whether the current set of members was reinstated by an undo.
  bool undone = false;
  // The volumes that an undo is restarting; empty once their members have a quorum.
  std::vector<FormerVolume> returning;

  bool operator==(const FormerMembers&) const = default;

  // Whether no member may run on the PVC with this UID.
  bool Has(std::string_view uid) const;
};

// The record on the cluster; without one, `voters` is 0.
FormerMembers FormerMembersOf(const api::EtcdCluster& cluster);
// The value of kAnnotationFormerMembers.
std::string RecordOfFormerMembers(const FormerMembers& former);

}  // namespace quorate::op::model
