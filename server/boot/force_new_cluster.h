// ForceNewCluster: makes a one-member cluster from one member's disk (--force-new-cluster).
//
// This is for a cluster whose other members are gone for good. Everything in the log counts as
// committed, and the log continues with committed removals of all other members. The member and the
// cluster keep their ids. A member that was removed comes back: its data may be all that is left.
// For the same reason a learner is promoted.
//
// etcd cuts off the entries that this member does not know to be committed. But a leader answers a
// client before it tells its followers the new commit index, so such an entry may be an
// acknowledged write, which must not be lost. A write whose client got no answer may come back.
//
// Source: etcd server/etcdserver/bootstrap.go (--force-new-cluster).
#pragma once

#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/raft/types.h"

namespace quorate::server::boot {

struct ForcedLog {
  std::vector<raft::Entry> appended;  // to append after the last entry
  raft::HardState hard_state;         // commits all of it
};

// conf_state: as of `applied`; entries: of the log, which may begin before `applied`.
Result<ForcedLog> ForceNewCluster(MemberId self, const raft::ConfState& conf_state,
                                  LogIndex applied, const raft::HardState& hard_state,
                                  const std::vector<raft::Entry>& entries, Term applied_term);

}  // namespace quorate::server::boot
