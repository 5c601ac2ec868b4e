// Lessor: leases, the keys attached to them, and the time when they expire.
//
// Granting and revoking are replicated and stored; renewing is not. Only the leader's lessor is
// primary: it alone knows when leases expire, and it ends them by proposing a revocation. A new
// leader gives every lease its whole time again plus an election timeout, so a lease may live
// longer than granted, never shorter.
//
// With checkpoints, the leader replicates the remaining time of long leases at intervals, and a new
// leader continues from there. A renewal makes such a checkpoint too short. So it may be
// acknowledged only after a checkpoint of 0, which clears it, has been applied (HasCheckpoint).
//
// Invariants: a key belongs to one lease at most; leases expire only while this lessor is primary.
// Ownership: borrows the clock.
// Thread: the raft+apply loop.
// Source: etcd server/lease (behaviour).
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "server/lease/attached_keys.h"
#include "server/lease/expiry_holds.h"
#include "server/mvcc/lease_book.h"
#include "server/storage/backend.h"
#include "server/storage/batch.h"

namespace quorate::server::lease {

inline constexpr std::int64_t kTtlMax = 9'000'000'000;  // seconds

struct Options {
  // In seconds. Shorter grants are raised to it. It is 3/2 of the election timeout, rounded up.
  std::int64_t ttl_min = 2;
  bool run_out = true;                             // false: no lease ever expires
  std::chrono::nanoseconds checkpoint_interval{};  // 0: this member makes no checkpoints
};

// Counts since this process started.
struct LeaseCounts {
  std::uint64_t granted = 0;
  std::uint64_t revoked = 0;
  std::uint64_t renewed = 0;                      // by this member as the leader
  std::uint64_t expired = 0;                      // the same
  static constexpr std::size_t kTtlBuckets = 24;  // up to 1, 2, 4, ... seconds
  std::array<std::uint64_t, kTtlBuckets + 1> ttls{};
  double ttl_sum = 0;
};

struct LeaseCheckpoint {
  LeaseId id;
  std::int64_t remaining_ttl = 0;  // seconds; 0 clears the lease's checkpoint
};

class Lessor final : public mvcc::LeaseBook {
 public:
  using Instant = io::Clock::Instant;

  Lessor(const Options& options, const io::Clock& clock);

  // Replaces the content by the rows of a store. The keys attach themselves later, when the mvcc
  // store loads.
  Status Load(const storage::Reader& store);

  // Grants a lease and stores it. Returns the TTL in force, in seconds. Errors: the lease exists
  // already, the TTL is too large, the id is 0.
  Result<std::int64_t> Grant(LeaseId id, std::int64_t ttl, storage::Batch& batch);
  // Removes the lease. The caller must delete the returned keys, which are sorted, in the same
  // batch. Error: not found.
  Result<KeyList> Revoke(LeaseId id, storage::Batch& batch);
  // Stores the remaining seconds for the next leader. Unknown ids are ignored.
  void Checkpoint(LeaseId id, std::int64_t remaining_ttl, storage::Batch& batch);

  // mvcc::LeaseBook
  bool Exists(LeaseId lease) const override;
  void Attach(LeaseId lease, std::string_view key) override;
  void Detach(LeaseId lease, std::string_view key) override;

  // This member leads now: every lease gets its remaining time plus `extend`, and begins to run.
  void Promote(std::chrono::nanoseconds extend);
  // This member no longer leads: leases stop running.
  void Demote();
  // While expiry is paused, TTLs keep running, but an overdue lease stays and can be renewed.
  void PauseExpiry(bool paused) { expiry_paused_ = paused; }
  bool primary() const { return primary_; }

  // Starts the lease's time anew; returns its TTL in seconds. Errors: not found, "not a primary
  // lessor".
  Result<std::int64_t> Renew(LeaseId id);
  // Keeps a lease from expiring while a renewal that arrived in time waits for the leadership
  // check. Returns false if it has expired already; otherwise EndRenewal must follow.
  bool BeginRenewal(LeaseId id);
  void EndRenewal(LeaseId id);
  // Protects the renewals that wait behind this one (expiry_holds.h). ReleaseExpiry must follow.
  ExpiryHolds::Hold HoldExpiry() { return holds_.Begin(clock_.Now()); }
  void ReleaseExpiry(ExpiryHolds::Hold hold, bool has_failed) {
    holds_.End(hold, has_failed, clock_.Now());
  }

  struct View {
    std::int64_t granted_ttl;    // seconds
    std::int64_t remaining_ttl;  // seconds, rounded down; the granted one when not primary
    KeyList keys;                // sorted; only when asked for
  };
  std::optional<View> Find(LeaseId id, bool with_keys) const;
  // The lease's first key at or after `from`; valid until a key is attached or detached.
  std::optional<std::string_view> FirstKeyFrom(LeaseId id, std::string_view from) const;

  // Ids by the time they end, soonest first.
  std::vector<LeaseId> List() const;

  // Up to `count` expired leases, the earliest first. A lease is returned again only after `retry`,
  // in case its revocation was lost.
  std::vector<LeaseId> TakeExpired(std::size_t count, std::chrono::nanoseconds retry);

  // The checkpoints that are due among the next `count` leases. The caller must propose them.
  std::vector<LeaseCheckpoint> TakeCheckpoints(std::size_t count);
  // Whether the lease has a checkpoint, applied or proposed.
  bool HasCheckpoint(LeaseId id) const;

  std::size_t size() const { return leases_.size(); }
  const LeaseCounts& counts() const { return counts_; }

 private:
  struct Lease {
    std::int64_t ttl = 0;            // seconds, as granted
    std::int64_t remaining_ttl = 0;  // seconds, as checkpointed; 0: none
    Instant expiry = kNever;         // when it expires
    Instant queued = kNever;         // its time in queue_: expiry, or later after TakeExpired
    int proposed_checkpoints = 0;    // by this leader, and not applied yet
    AttachedKeys keys;
  };
  static constexpr Instant kNever = Instant::max();

  bool HasExpired(LeaseId id, const Lease& lease) const;
  void Schedule(LeaseId id, Lease& lease, Instant expiry);
  void Queue(LeaseId id, Lease& lease, Instant at);

  const Options options_;
  const io::Clock& clock_;
  bool expiry_paused_ = false;
  bool primary_ = false;
  LeaseCounts counts_;
  std::map<LeaseId, Lease> leases_;
  std::set<std::pair<Instant, LeaseId>> queue_;  // the running leases, while primary
  std::multiset<LeaseId> renewing_;
  ExpiryHolds holds_;
  Instant next_checkpoints_ = kNever;
  std::optional<LeaseId> checkpoints_from_;  // while they are being taken
};

}  // namespace quorate::server::lease
