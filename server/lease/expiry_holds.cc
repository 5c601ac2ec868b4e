#include "server/lease/expiry_holds.h"

#include <algorithm>
#include <chrono>

namespace quorate::server::lease {
namespace {

// etcd's client reopens a failed stream of renewals after half of this.
constexpr ExpiryHolds::Instant::duration kHoldGraceMax = std::chrono::seconds(1);

}  // namespace

ExpiryHolds::Hold ExpiryHolds::Begin(Instant now) {
  while (!holds_.empty() && holds_.begin()->second <= now) holds_.erase(holds_.begin());
  return holds_.emplace(now < retries_until_ ? Horizon(now) : now, Instant::max());
}

void ExpiryHolds::End(Hold hold, bool has_failed, Instant now) {
  hold->second = now + std::min(now - hold->first, kHoldGraceMax);
  retries_until_ = has_failed ? hold->second : Instant::min();
}

ExpiryHolds::Instant ExpiryHolds::Horizon(Instant now) const {
  for (const auto& [begin, end] : holds_) {
    if (end > now) return begin;
  }
  return now;
}

}  // namespace quorate::server::lease
