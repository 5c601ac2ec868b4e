#include "backup/snapshot/recency.h"

#include "backup/retention/retention.h"

namespace quorate::backup::snapshot {

bool IsFromTheFuture(ArchiveTime time, ArchiveTime now) {
  return time - retention::kClockTolerance > now;
}

std::size_t NewestState(const std::vector<DatedState>& states, ArchiveTime now) {
  const auto is_ahead = [&](std::size_t i) { return IsFromTheFuture(states[i].time, now); };
  std::size_t newest = 0;
  for (std::size_t i = 1; i < states.size(); ++i) {
    if (is_ahead(i) == is_ahead(newest) ? states[newest] <= states[i] : is_ahead(newest))
      newest = i;
  }
  if (is_ahead(newest)) return newest;
  for (std::size_t i = 0; i < states.size(); ++i) {
    if (is_ahead(i) && states[i].cluster == states[newest].cluster &&
        states[i].revision > states[newest].revision)
      newest = i;
  }
  return newest;
}

}  // namespace quorate::backup::snapshot
