// ExpiryHolds: keeps leases from expiring while the leader holds up renewals.
//
// Behind a renewal that waits on the leader, others may wait where the leader cannot see them: on a
// follower, or in a client. So no lease expires after the arrival of the oldest waiting renewal.
// A hold outlasts its renewal by as long as that waited, up to a second, so that the others can
// arrive. Slow renewals thus delay an expiry, but prevent it only while they keep failing.
//
// Invariants: Horizon never decreases, so an expired lease stays expired.
// Thread: the raft+apply loop.
#pragma once

#include <map>

#include "foundation/io/clock.h"

namespace quorate::server::lease {

class ExpiryHolds {
 public:
  using Instant = io::Clock::Instant;
  using Hold = std::multimap<Instant, Instant>::iterator;

  // End must follow, once.
  Hold Begin(Instant now);
  // If the renewal has failed, its client repeats it, and that continues the hold.
  void End(Hold hold, bool has_failed, Instant now);

  // Leases whose time ends after this have not expired.
  Instant Horizon(Instant now) const;

 private:
  std::multimap<Instant, Instant> holds_;  // the end of each, by its beginning
  Instant retries_until_ = Instant::min();
};

}  // namespace quorate::server::lease
