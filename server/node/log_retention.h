// LogRetention: decides which applied entries stay in memory for other members.
//
// Every member keeps the last --snapshot-catchup-entries. A leader also keeps the entries that a
// member lacks, as long as they take no more than a limit:
//
//   the member                                  limit
//   gets a snapshot, or catches up after one    twice log_bytes_max
//   is down or slow, and the database is large  log_bytes_max, and half the size of the database
//   any other                                   the entries after the last mark (marks.h)
//
// Beyond its limit the member needs a snapshot, and nothing is kept for it until that begins.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <vector>

#include "foundation/base/ids.h"
#include "server/raft/core.h"

namespace quorate::server::node {

class LogRetention {
 public:
  struct Facts {
    LogIndex dropped;  // the last entry that is no longer in memory
    LogIndex mark;
    LogIndex applied;
    std::uint64_t catch_up_entries = 0;
    std::uint64_t log_bytes_max = 0;
    std::uint64_t database_bytes = 0;
    std::vector<raft::MemberProgress> members;  // empty unless this member leads
    // The lowest index, from `dropped` on, after which the entries take at most so many bytes.
    std::function<LogIndex(std::uint64_t bytes)> index_before;
  };

  // The index up to which entries may be dropped now; at most facts.applied. Call it regularly: it
  // remembers which members it has seen getting a snapshot.
  LogIndex DropTo(const Facts& facts);

 private:
  std::set<MemberId> receivers_;  // from the start of a snapshot until they have caught up
};

}  // namespace quorate::server::node
