// Downgrade: the rules for downgrading a cluster by one minor version, and its row in the database.
// PURE.
//
//   etcdctl downgrade enable 3.5   every member stores the target
//   the leader                     lowers the cluster version to it
//   the administrator              restarts each upstream etcd member with etcd 3.5
//   the leader                     ends the downgrade when all of them run 3.5
//
// A Quorate member cannot be downgraded and does not need to be, because it reads its data at every
// cluster version. It counts as downgraded as soon as all upstream etcd members are.
//
// Source: etcd server/etcdserver/version (rules), server/storage/schema/membership.go (the row).
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/membership/cluster.h"
#include "server/membership/version.h"

namespace quorate::server::membership {

// The answer of a member to GET /version.
struct MemberVersion {
  Version server;           // the etcd release that it runs, or behaves like
  bool is_quorate = false;  // it also reported a Quorate version
};
std::optional<MemberVersion> ParseMemberVersion(std::string_view json);

// The target that a user asks for: "3.5", or "3.5.2", whose patch is dropped. nullopt: no version.
std::optional<Version> ParseDowngradeTarget(std::string_view text);

// The value of the row, as etcd writes it. nullopt: no downgrade is under way.
std::string DowngradeRow(std::optional<Version> target);
std::optional<Version> ParseDowngradeRow(std::string_view json);

// The cluster version that a leader must set now; nullopt: it stays. lowest: the lowest version
// that a member announces; nullopt: not all have answered.
std::optional<Version> NextClusterVersion(const Roster& roster, std::optional<Version> lowest);

// Whether a downgrade is under way and has reached all members that it concerns, so that the leader
// must end it. others: what all other members answered.
bool IsDowngraded(const Roster& roster, const std::vector<MemberVersion>& others);

// The version that a Quorate member announces to the others: its own release, or the cluster
// version if that is higher. An upstream etcd leader lowers the cluster version only if no member
// announces less than it.
Version AnnouncedVersion(const Roster& roster);

}  // namespace quorate::server::membership
