// LoggedMembers: follows the members through log entries without applying them to a database.
//
// Thread: the one that starts the member.
#pragma once

#include <set>

#include "server/membership/cluster.h"
#include "server/raft/types.h"

namespace quorate::server::boot {

// Applies the entry to `cluster` if it changes a member. accepted: if not null, it has every id
// whose addition the cluster accepted, which replaces the limit on learners. Errors: the entry is
// malformed, or writes v2 data.
Status FollowMembers(const raft::Entry& entry, membership::Cluster& cluster,
                     const std::set<MemberId>* accepted = nullptr);

}  // namespace quorate::server::boot
