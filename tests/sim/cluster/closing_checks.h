// ClosingChecks: checks that a cluster which is closed to writes does not change.
//
// The log alone says when the cluster is closed: from the entry that raises the closing alarm to
// the entry that clears it. After each entry in between, every member must have the revision, the
// compaction and the number of leases that the first member had at the closing.
//
// Ownership: borrows the Cluster.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>

#include "foundation/base/ids.h"
#include "server/raft/types.h"

namespace quorate::sim::cluster {

class Cluster;
class Member;

class ClosingChecks {
 public:
  explicit ClosingChecks(Cluster& cluster) : cluster_(cluster) {}

  // The member has just applied this entry.
  void NoteApplied(Member& member, const server::raft::Entry& entry);
  // The request with this id closed the cluster, and its response names this revision.
  void NoteAnswer(std::uint64_t request_id, Revision revision);

 private:
  struct Content {
    Revision revision;
    Revision compacted;
    std::size_t leases = 0;
    bool operator==(const Content&) const = default;
  };

  std::optional<Content> ClosedAt(LogIndex index) const;
  void NoteAlarm(const server::raft::Entry& entry, const Content& content);

  Cluster& cluster_;
  std::map<LogIndex, std::optional<Content>> changes_;  // nullopt: reopened
  std::map<std::uint64_t, Revision> revisions_;         // by the id of the closing request
};

}  // namespace quorate::sim::cluster
