// Counters: what the libraries below the API measure for /metrics. app fills them as their
// observer.
//
// Thread: any, except where a member says otherwise.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <utility>

#include "foundation/base/ids.h"
#include "foundation/base/mutex.h"
#include "server/api/duration_histogram.h"
#include "server/apply/request.h"

namespace quorate::server::api {

// Snapshots that are sent to, or received from, each other member.
class SnapshotTransfers {
 public:
  struct OfMember {
    std::int64_t running = 0;
    std::uint64_t successes = 0;
    std::uint64_t failures = 0;
    DurationHistogram duration{std::chrono::milliseconds(100), 10};  // of the successes
  };

  void Begin(MemberId member) {
    const MutexLock lock(mutex_);
    if (members_.size() < kMembersMax || members_.contains(member)) ++members_[member].running;
  }
  void End(MemberId member, bool succeeded, std::chrono::nanoseconds took) {
    const MutexLock lock(mutex_);
    const auto found = members_.find(member);
    if (found == members_.end()) return;
    --found->second.running;
    ++(succeeded ? found->second.successes : found->second.failures);
    if (succeeded) found->second.duration.Observe(took);
  }
  template <typename Visit>
  void ForEach(Visit visit) const {
    const MutexLock lock(mutex_);
    for (const auto& [member, transfers] : members_) visit(member, transfers);
  }

 private:
  static constexpr std::size_t kMembersMax = 64;  // a sender names its own ID

  mutable Mutex mutex_;
  std::map<MemberId, OfMember> members_ QUORATE_GUARDED_BY(mutex_);
};

// Results of the comparisons between members. A member that cannot answer counts as unknown, not as
// equal.
struct GuardCounters {
  // Members that did not tell at our start what they know of us.
  std::atomic<std::uint64_t> hellos_unknown{0};
  std::atomic<std::uint64_t> state_hashes_equal{0};    // windows equal on every member
  std::atomic<std::uint64_t> state_hashes_unknown{0};  // windows that some member could not compare
  std::atomic<std::uint64_t> hash_checks_equal{0};     // HashKV equal on every member
  std::atomic<std::uint64_t> hash_checks_unknown{0};   // some member gave no comparable HashKV
  std::atomic<std::uint64_t> hash_checks_failed{0};    // given up after the last attempt
  std::atomic<std::uint64_t> divergences{0};           // differences found
};

struct CompactionCounters {
  DurationHistogram step{std::chrono::milliseconds(1), 13};
  DurationHistogram total{std::chrono::milliseconds(100), 14};
  std::atomic<std::uint64_t> removed_revisions{0};
  std::atomic<std::int64_t> last_unix_seconds{0};
};

struct Counters {
  std::atomic<std::uint64_t> leader_changes{0};
  std::atomic<std::uint64_t> proposals_failed{0};
  std::atomic<std::uint64_t> proposals_pending{0};
  std::atomic<std::uint64_t> late_heartbeats{0};
  std::atomic<std::uint64_t> slow_read_indexes{0};
  std::atomic<std::uint64_t> slow_applies{0};  // entries and commits
  std::atomic<std::uint64_t> wal_bytes{0};
  DurationHistogram wal_write{std::chrono::milliseconds(1), 14};
  DurationHistogram wal_fsync{std::chrono::milliseconds(1), 14};
  DurationHistogram backend_commit{std::chrono::milliseconds(1), 14};
  // By request and success. Only on the raft+apply loop.
  std::map<std::pair<apply::RequestField, bool>, DurationHistogram> applies;
  GuardCounters guards;
  CompactionCounters compactions;
  SnapshotTransfers sent_snapshots;
  SnapshotTransfers received_snapshots;
  DurationHistogram snapshot_save{std::chrono::milliseconds(100), 10};
  DurationHistogram snapshot_fsync{std::chrono::milliseconds(1), 14};
};

}  // namespace quorate::server::api
