// Replay: brings a member's log and its store together at a start.
//
// A received snapshot whose mark is durable, but which was not installed, is installed first. A
// tail that a crash cut short is repaired. Then the log is read from the newest mark that the store
// has reached. The result is the state from which raft continues.
//
// Errors: kDataLoss when the two do not fit together, with what to do.
// Thread: the one that starts the member.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/io/disk.h"
#include "server/membership/cluster.h"
#include "server/membership/member.h"
#include "server/raft/core.h"
#include "server/storage/backend.h"
#include "server/wal/contents.h"
#include "server/wal/writer.h"

namespace quorate::server::statemachine {

struct Replayed {
  wal::Metadata identity;
  wal::SnapshotMark mark;  // where the replay began
  raft::Start start;
  std::unique_ptr<wal::Writer> writer;
};

Result<Replayed> ReplayLog(io::Disk& disk, const std::string& wal_directory,
                           const std::string& snapshot_directory, storage::Backend& backend,
                           const wal::WriterOptions& options = {});

// The committed entries with which every member of a new cluster begins: one addition each, by id.
std::vector<raft::Entry> MakeBootstrapEntries(const std::vector<membership::Member>& members);

// Whether nothing has happened yet in the replayed log: it was created, and no more.
bool IsBlank(const Replayed& replayed, const storage::Backend& backend);

// Whether a member whose store says that it was removed may not even start. If one voter remains,
// the removed member does start: that voter may not know yet that the removal is committed, and may
// need this member's vote to learn it. Once it knows, it refuses this member's connections, which
// ends this process. node::Driver follows the same rule while it runs. A member that
// --force-new-cluster has taken back starts too, although its store may end before that.
bool RemovedForGood(const membership::Roster& roster, MemberId self, const raft::Start& start);

// Begins a new cluster's log with its members. REQUIRES: IsBlank.
Status Bootstrap(const std::vector<membership::Member>& members, Replayed& replayed);

}  // namespace quorate::server::statemachine
