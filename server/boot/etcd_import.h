// EtcdImport: imports the data directory of a stopped etcd member, or of a restore.
//
// InspectEtcdDirectory only reads. ImportEtcdDirectory fills member/store. Its last step locks etcd
// out (snapshot/etcd_barrier.h) and renames etcd's database. After a refusal, an error, or a crash
// before that step, etcd still runs on the directory.
//
// The members are computed as etcd's Raft computes them: from the ConfState of a snapshot and the
// log after it. The rows of the database may be wrong (snapshot/member_rows.h).
//
// Errors: kUnimplemented for v2 data; kDataLoss if the files do not belong together;
// kFailedPrecondition if etcd is running, or if the user must choose between two databases.
// Thread: the one that starts the member.
// Source: server/snapshot/FORMAT.md.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "foundation/io/disk.h"
#include "server/config/options.h"
#include "server/membership/cluster.h"
#include "server/raft/core.h"
#include "server/storage/backend.h"
#include "server/storage/options.h"
#include "server/wal/contents.h"

namespace quorate::server::boot {

struct EtcdDirectory {
  std::unique_ptr<io::File> lock;  // keeps etcd from starting
  std::string database;            // its path
  wal::Metadata identity;
  raft::Start start;
  std::vector<membership::Member> members;  // as of start.applied
  membership::Roster committed;             // as of the commit index
};

// REQUIRES: member/snap/db and the log exist.
Result<EtcdDirectory> InspectEtcdDirectory(const config::Options& options, io::Disk& disk);

// Returns the open store. After an error in the copy, the store's files are removed.
Result<std::unique_ptr<storage::Backend>> ImportEtcdDirectory(
    const config::Options& options, io::Disk& disk, const EtcdDirectory& directory,
    const storage::Options& store_options);

}  // namespace quorate::server::boot
