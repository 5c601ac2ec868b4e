// MemberRows: keeps a database's member rows in line with Raft's ConfState.
//
// etcd's rows can be wrong. A restore with 3.4 leaves the old cluster's members in them, and 3.5.1
// to 3.5.19 store no promotion, name or new URL. Releases before 0.4.0 copied such rows. So the
// rows are corrected at every import, at every received snapshot, and at every start.
//
// Thread: the one that owns the backend; any for the functions that take a Disk.
// Source: FORMAT.md.
#pragma once

#include <string_view>
#include <vector>

#include "foundation/io/disk.h"
#include "server/membership/member.h"
#include "server/raft/types.h"
#include "server/storage/backend.h"

namespace quorate::server::snapshot {

// Corrects the members from the database's own ConfState and from `described`, and the storage
// version from the cluster version. Commits without a flush, and logs each corrected member.
Status CorrectMemberRows(storage::Backend& store,
                         const std::vector<membership::Member>& described = {});

// Saves the members that the snapshot message of a 3.5 cluster describes, durably, because the
// database may be installed after a restart. Errors: those of membership::ParseV2Store.
Status SaveReceivedMembers(io::Disk& disk, std::string_view directory,
                           const raft::Snapshot& snapshot);
// Empty if none were saved for this index.
Result<std::vector<membership::Member>> LoadReceivedMembers(io::Disk& disk,
                                                            std::string_view directory,
                                                            LogIndex index);

}  // namespace quorate::server::snapshot
