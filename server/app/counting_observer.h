// CountingObserver: copies what the node, the state machine and the guards measure into the
// counters that /metrics shows, and logs etcd's warnings about what was slow.
//
// Thread: as the three interfaces say; the counters from any.
#pragma once

#include "foundation/base/log_rate_limiter.h"
#include "server/api/monitoring/counters.h"
#include "server/guard/observer.h"
#include "server/node/observer.h"
#include "server/statemachine/observer.h"

namespace quorate::server::app {

class CountingObserver final : public node::Observer,
                               public statemachine::Observer,
                               public guard::Observer {
 public:
  explicit CountingObserver(std::chrono::nanoseconds warning_apply_duration)
      : warning_apply_duration_(warning_apply_duration) {}

  api::Counters& counters() { return counters_; }

  void LogWritten(std::size_t bytes, std::chrono::nanoseconds took) override;
  void LogSynced(std::chrono::nanoseconds took) override;
  void Committed(std::chrono::nanoseconds took) override;
  void HeartbeatLate(std::chrono::nanoseconds by) override;
  void ReadIndexRepeated() override;
  void LeaderChanged() override { ++counters_.leader_changes; }
  void Proposals(std::size_t waiting, std::uint64_t failed) override {
    counters_.proposals_pending.store(waiting, std::memory_order_relaxed);
    counters_.proposals_failed.store(failed, std::memory_order_relaxed);
  }

  void Applied(std::string_view entry, bool succeeded, std::chrono::nanoseconds took) override;
  void CompactionStepped(std::uint64_t removed_revisions, std::chrono::nanoseconds took) override;
  void CompactionFinished(Revision revision, std::chrono::nanoseconds took) override;

  void HellosUnknown(std::size_t members) override { counters_.guards.hellos_unknown += members; }
  void StateHashEqual() override { ++counters_.guards.state_hashes_equal; }
  void StateHashUnknown() override { ++counters_.guards.state_hashes_unknown; }
  void HashCheckEqual() override { ++counters_.guards.hash_checks_equal; }
  void HashCheckUnknown() override { ++counters_.guards.hash_checks_unknown; }
  void HashCheckFailed() override { ++counters_.guards.hash_checks_failed; }
  void Diverged() override { ++counters_.guards.divergences; }

 private:
  void WarnOfSlowApply(std::string_view prefix, std::string_view request,
                       std::chrono::nanoseconds took);

  const std::chrono::nanoseconds warning_apply_duration_;
  api::Counters counters_;
  log::LogRateLimiter slow_applies_;
  log::LogRateLimiter slow_syncs_;
  log::LogRateLimiter late_heartbeats_;
  log::LogRateLimiter slow_read_indexes_;
};

}  // namespace quorate::server::app
