// FormerMembers: the members that a cluster has left behind, and the record of their volumes.
//
// After its quorum was lost for good, a cluster goes on from one member (plan/rules/recover.cc).
// Two states of it exist from then on, with the same cluster id: the present one, and the one on
// the volumes that were left behind. Servers of both must never run at the same time. So the
// EtcdCluster has the volumes of the other state on record, and nothing starts a member on one of
// them.
//
// A person can take the recovery back. Then both states change places in a single write, and the
// present volumes become those that are left behind (plan/rules/undo_recovery.cc).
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
// On the EtcdCluster, from a person: the cluster's own UID. It may go on with its former members.
// Counts once.
inline constexpr std::string_view kAnnotationUndoRecovery = "quorate.dev/undo-recovery";

struct FormerVolume {
  std::string uid;  // of the volume claim; "": the member had lost it
  std::string member;
  bool votes = false;  // it holds the data of a voter, and nothing says that this data is damaged

  bool operator==(const FormerVolume&) const = default;
};

struct FormerMembers {
  std::int32_t voters = 0;  // that the other state has; 0: there is none on record
  std::vector<FormerVolume> volumes;
  std::optional<api::Time> since;  // when the cluster left them behind
  // Whether the present state is one that the cluster came back to.
  bool undone = false;
  // The volumes that serve again; empty once their members are a quorum.
  std::vector<FormerVolume> returning;

  bool operator==(const FormerMembers&) const = default;

  // Whether no member may run on the volume claim with this UID.
  bool Has(std::string_view uid) const;
};

// The record on the cluster; without one, `voters` is 0.
FormerMembers FormerMembersOf(const api::EtcdCluster& cluster);
// The value of kAnnotationFormerMembers.
std::string RecordOfFormerMembers(const FormerMembers& former);

}  // namespace quorate::op::model
