#include "server/quota/early_compaction.h"

#include <algorithm>
#include <array>
#include <chrono>

namespace quorate::server::quota {
namespace {

constexpr std::array kKeptHistory = {std::chrono::seconds(300), std::chrono::seconds(60),
                                     std::chrono::seconds(10)};

}  // namespace

std::optional<Revision> EarlyCompaction::Tick(io::Clock::Instant now, const Facts& facts) {
  samples_.emplace_back(now, facts.revision);
  while (samples_.size() > 1 && now - samples_[1].first >= kKeptHistory.front())
    samples_.pop_front();
  const bool pressure = facts.is_crowded || facts.writes_wait;
  if (!pressure) stage_ = 0;
  if (!pressure || facts.compacting) return std::nullopt;
  for (std::size_t stage = stage_; stage < kKeptHistory.size(); ++stage) {
    const Revision at = RevisionAt(now - kKeptHistory[stage]);
    if (at == Revision{0} && !facts.writes_wait) break;
    if (at <= std::max(facts.compact_revision, Revision{0})) continue;
    stage_ = std::min(stage + 1, kKeptHistory.size() - 1);
    return at;
  }
  return std::nullopt;
}

// 0 if no sample is that old.
Revision EarlyCompaction::RevisionAt(io::Clock::Instant time) const {
  Revision revision{0};
  for (const auto& [taken, sample] : samples_) {
    if (taken <= time) revision = sample;
  }
  return revision;
}

}  // namespace quorate::server::quota
