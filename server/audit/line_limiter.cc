#include "server/audit/line_limiter.h"

#include <algorithm>

namespace quorate::server::audit {

std::optional<std::uint64_t> LineLimiter::Take(Instant now, const std::string& kind,
                                               const std::string& client) {
  Source& source = Find(now, kind, client);
  const Instant rested_at = std::max(source.rested_at, now) + kLineInterval;
  if (rested_at > now + (burst_ * kLineInterval)) {
    ++source.suppressed;
    return std::nullopt;
  }
  source.rested_at = rested_at;
  return std::exchange(source.suppressed, 0);
}

LineLimiter::Source& LineLimiter::Find(Instant now, const std::string& kind,
                                       const std::string& client) {
  if (const auto found = sources_.find({kind, client}); found != sources_.end())
    return found->second;
  if (sources_.size() >= kSourcesMax && now >= next_sweep_) {
    std::erase_if(sources_, [now](const auto& entry) { return entry.second.rested_at <= now; });
    next_sweep_ = now + kLineInterval;
  }
  return sources_.size() < kSourcesMax ? sources_[{kind, client}] : shared_[kind];
}

}  // namespace quorate::server::audit
