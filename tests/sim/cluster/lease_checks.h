// LeaseChecks: compares what clients were told about their leases with when the leases ended.
//
// A renewal that is acknowledged promises the TTL from the time at which the client sent it. That
// holds in the world's time and across leaders, whether the answer arrives before or after the end.
// A lease ends when the first member applies its revocation.
//
// Ownership: borrows the Cluster.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "foundation/base/ids.h"
#include "server/raft/types.h"
#include "tests/sim/cluster/plan.h"

namespace quorate::sim::cluster {

class Cluster;
class Member;

class LeaseChecks {
 public:
  explicit LeaseChecks(Cluster& cluster) : cluster_(cluster) {}

  // The member has just applied this entry.
  void NoteApplied(Member& member, const server::raft::Entry& entry);
  // The owner asks for the revocation, so the lease may end at any time.
  void NoteRevoking(LeaseId id) { leases_[id].is_given_up = true; }
  // A renewal that was sent at `sent` is answered with a TTL in seconds, or with 0 for "not found".
  void NoteAnswer(LeaseId id, Time sent, std::int64_t ttl);

 private:
  struct Lease {
    std::int64_t ttl = 0;  // seconds
    LogIndex grant_index;
    std::optional<Time> granted;
    std::optional<Time> renewed;  // when the latest acknowledged renewal was sent
    std::optional<Time> ended;
    bool is_given_up = false;
  };

  void CheckNotEarly(LeaseId id, const Lease& lease);

  Cluster& cluster_;
  std::map<LeaseId, Lease> leases_;
};

}  // namespace quorate::sim::cluster
