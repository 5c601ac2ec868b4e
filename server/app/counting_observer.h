// CountingObserver: copies what the node and the guards measure into the counters that /metrics
// shows.
//
// Thread: as node::Observer and guard::Observer; the counters from any.
#pragma once

#include "server/api/metrics.h"
#include "server/guard/observer.h"
#include "server/node/observer.h"

namespace quorate::server::app {

class CountingObserver final : public node::Observer, public guard::Observer {
 public:
  const api::Counters& counters() const { return counters_; }

  void LogSynced(std::chrono::nanoseconds took) override { counters_.wal_fsync.Observe(took); }
  void Committed(std::chrono::nanoseconds took) override { counters_.backend_commit.Observe(took); }
  void LeaderChanged() override { ++counters_.leader_changes; }
  void Proposals(std::size_t waiting, std::uint64_t failed) override {
    counters_.proposals_pending.store(waiting, std::memory_order_relaxed);
    counters_.proposals_failed.store(failed, std::memory_order_relaxed);
  }

  void HellosUnknown(std::size_t members) override { counters_.hellos_unknown += members; }
  void StateHashEqual() override { ++counters_.state_hashes_equal; }
  void StateHashUnknown() override { ++counters_.state_hashes_unknown; }
  void HashCheckEqual() override { ++counters_.hash_checks_equal; }
  void HashCheckUnknown() override { ++counters_.hash_checks_unknown; }
  void Diverged() override { ++counters_.divergences; }

 private:
  api::Counters counters_;
};

}  // namespace quorate::server::app
