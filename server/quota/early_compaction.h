// EarlyCompaction: how far to compact when old revisions crowd a database that has quotas. PURE.
//
// A compaction takes the history of all tenants, so the first keeps five minutes. If the pressure
// lasts, the next keeps one minute, and all further ones ten seconds. A member that has not run for
// that long skips a stage only if writes wait.
#pragma once

#include <cstddef>
#include <deque>
#include <optional>
#include <utility>

#include "foundation/base/ids.h"
#include "foundation/io/clock.h"

namespace quorate::server::quota {

class EarlyCompaction {
 public:
  struct Facts {
    Revision revision;
    Revision compact_revision;
    bool compacting = false;
    bool is_crowded = false;   // old revisions exceed the free space
    bool writes_wait = false;  // for a compaction
  };

  // Call about once a second. Returns the revision to compact now.
  std::optional<Revision> Tick(io::Clock::Instant now, const Facts& facts);

 private:
  Revision RevisionAt(io::Clock::Instant time) const;

  std::deque<std::pair<io::Clock::Instant, Revision>> samples_;
  std::size_t stage_ = 0;
};

}  // namespace quorate::server::quota
