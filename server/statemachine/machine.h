// Machine: the state that the log drives, put together: store, leases, membership, alarms,
// watchers.
//
// The node applies entries through it; the api reads through its parts. The parts are objects that
// stay for the life of the process: a received snapshot replaces their content in place.
//
// Ownership: owns backend, store, lessor, cluster, hub and applier; borrows the rest.
// Thread: the raft+apply loop, except where the headers of the parts allow others.
#pragma once

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "server/apply/applier.h"
#include "server/auth/tokens.h"
#include "server/lease/lessor.h"
#include "server/membership/cluster.h"
#include "server/mvcc/store.h"
#include "server/node/state_machine.h"
#include "server/statemachine/compaction_pace.h"
#include "server/statemachine/observer.h"
#include "server/statemachine/prefetcher.h"
#include "server/storage/backend.h"
#include "server/watch/hub.h"

namespace quorate::server::statemachine {

struct MachineOptions {
  ClusterId cluster;
  MemberId self;
  std::size_t max_learners = 1;
  std::int64_t quota_bytes = 0;  // --quota-backend-bytes
  std::size_t write_response_bytes_max = apply::kWriteResponseBytesDefault;
  std::size_t record_cache_bytes = mvcc::RecordCache::kBytesDefault;
  watch::RoundLimits watch_round{};
  std::int64_t lease_ttl_min = 2;               // seconds
  std::chrono::nanoseconds lease_extension{};   // what a new leader adds: the election timeout
  bool leases_run_out = true;                   // false with --quorate-read-only
  std::size_t compaction_rows = 1000;           // of one batch of a compaction
  std::chrono::nanoseconds compaction_pause{};  // after each batch of rows
  std::chrono::nanoseconds lease_checkpoint_interval{};  // 0: no checkpoints
  Observer* observer = nullptr;                          // borrowed; may be null
  mvcc::ReaderPool* reader_pool = nullptr;               // likewise
  std::function<void()> wake = nullptr;                  // causes a turn, from a reader thread
};

// Incoming: a received snapshot, read into a store that will replace the present one.
struct Incoming {
  std::unique_ptr<storage::Backend> backend;
  mvcc::Restored restored;  // from that backend
};

// Outgoing: the state from which a snapshot for another member is made.
struct Outgoing {
  std::shared_ptr<storage::Reader> view;
  // For Checkpoint, while the view is held. Null: the snapshot must be made from the view.
  storage::Backend* backend = nullptr;
  const std::atomic<bool>* installing = nullptr;  // see Machine
};

// MachineServices: what the machine needs from the process, since it touches files, threads and the
// log.
class MachineServices {
 public:
  virtual ~MachineServices() = default;
  virtual std::shared_ptr<node::SnapshotSource> MakeSnapshot(Outgoing state) = 0;
  // Reads the received snapshot of this index into a store beside `backend`, away from the loop;
  // calls done on the loop.
  virtual void ReadSnapshot(const raft::SnapshotMetadata& snapshot, storage::Backend& backend,
                            std::function<void(Result<Incoming>)> done) = 0;
  // The new store has replaced the former one. Removes the snapshot's file and releases `former`,
  // both away from the loop.
  virtual void ForgetSnapshot(const raft::SnapshotMetadata& snapshot,
                              std::shared_ptr<void> former) = 0;
  // Proposes the revocation of an expired lease.
  virtual void RevokeLease(LeaseId lease) = 0;
  // Proposes the checkpoints now, or not at all.
  virtual void CheckpointLeases(const std::vector<lease::LeaseCheckpoint>& checkpoints) = 0;
  // Runs a task on the loop after a while.
  virtual void After(std::chrono::nanoseconds delay, std::function<void()> task) = 0;
};

class Machine final : public node::StateMachine {
 public:
  static Result<std::unique_ptr<Machine>> Open(const MachineOptions& options,
                                               std::unique_ptr<storage::Backend> backend,
                                               const io::Clock& clock, MachineServices& services,
                                               auth::Tokens& tokens);
  ~Machine() override;

  // Sets the object that knows which requests clients of this member wait for. Call it before the
  // first Apply.
  void SetWaiters(const apply::Waiters* waiters) { waiters_.target = waiters; }

  // node::StateMachine
  bool Prefetch(std::span<const raft::Entry> next) override { return prefetcher_->Step(next); }
  bool Prepare(const raft::Entry& entry) override { return applier_->Prepare(entry); }
  bool PrepareWaits() const override { return prefetcher_->waits() || applier_->waits(); }
  bool InEntry() const override { return applier_->in_large_deletion(); }
  node::Outcome Apply(const raft::Entry& entry) override;
  node::ChangeOutcome ApplyConfChange(const raft::Entry& entry, raft::ConfChange change) override;
  void SetConfState(const raft::ConfState& state) override;
  Status Commit() override;
  Status StartFlush() override;
  LogIndex FlushedIndex() const override;
  bool HasLeases() const override { return lessor_.size() > 0; }
  bool ShortOfSpace() const override { return applier_->quota().disk_scarce(); }
  std::uint64_t DatabaseBytes() const override { return applier_->quota().used(); }
  bool NewMembersNeedSnapshot() const override { return cluster_.roster()->has_had_downgrade; }
  Result<std::shared_ptr<node::SnapshotSource>> OpenSnapshot() override;
  void Install(const raft::Snapshot& snapshot, std::function<void(Status)> done) override;
  node::PeerUrls Peers() const override;
  void Lead(bool leading) override;
  void Tick() override;
  Result<bool> Work(std::vector<node::Outcome>& finished) override;

  // Makes the next start quick: checkpoints the index if that is worthwhile, and flushes the store.
  // REQUIRES: the loop has ended.
  Status Close();

  storage::Backend& backend() { return *backend_; }
  storage::Sizes sizes() const;  // any thread
  // A consistent state for a background thread. While a view is held, no received snapshot is
  // installed.
  std::shared_ptr<storage::Reader> NewView() { return store_->NewView(); }
  int open_views() const { return store_->open_views(); }  // any thread
  // True while a received snapshot has been read and waits for the views to end. Any thread.
  const std::atomic<bool>& installing() const { return installing_; }
  mvcc::Store& store() { return *store_; }
  lease::Lessor& lessor() { return lessor_; }
  membership::Cluster& cluster() { return cluster_; }
  watch::Hub& hub() { return *hub_; }
  apply::Applier& applier() { return *applier_; }

 private:
  struct WaitersLater final : apply::Waiters {
    bool Waits(std::uint64_t id) const override { return target != nullptr && target->Waits(id); }
    const apply::Waiters* target = nullptr;
  };

  Machine(const MachineOptions& options, std::unique_ptr<storage::Backend> backend,
          const io::Clock& clock, MachineServices& services);
  Status OpenParts(auth::Tokens& tokens);
  void InstallWhenIdle(const raft::SnapshotMetadata& snapshot, std::shared_ptr<Incoming> incoming,
                       std::function<void(Status)> done);
  Status Swap(const raft::SnapshotMetadata& snapshot, Incoming& incoming);
  Status Compact(std::vector<node::Outcome>& finished);
  Status Checkpoint(io::Clock::Instant now);
  Status RenewCount(std::int64_t lag_max);
  void GiveSpaceBack(io::Clock::Instant now);
  void ExpireLeases();
  void ReportCompactionStep(io::Clock::Instant began, std::uint64_t removed_revisions);

  const MachineOptions options_;
  const io::Clock& clock_;
  MachineServices& services_;
  std::unique_ptr<storage::Backend> backend_;
  storage::Batch batch_;
  WaitersLater waiters_;
  lease::Lessor lessor_;
  membership::Cluster cluster_;
  std::unique_ptr<mvcc::Store> store_;
  std::unique_ptr<watch::Hub> hub_;
  std::unique_ptr<apply::Applier> applier_;
  std::unique_ptr<Prefetcher> prefetcher_;
  const mvcc::Readers watch_readers_{options_.reader_pool, mvcc::ReaderPool::kWatchFlow,
                                     options_.wake};
  io::Clock::Instant large_deletion_began_{};
  std::atomic<bool> installing_{false};
  io::Clock::Instant next_expiry_check_{};
  CompactionPace compaction_pace_{options_.compaction_rows, options_.compaction_pause};
  std::optional<io::Clock::Instant> compaction_began_;
  io::Clock::Instant next_space_look_{};
  LogIndex ahead_until_;     // the store's index when a snapshot had gone beyond its message
  bool flush_owed_ = false;  // a flush was asked for, but could not begin yet
  Revision revision_seen_;   // by Checkpoint, the last time
  io::Clock::Instant changed_at_{};  // when revision_seen_ changed
};

}  // namespace quorate::server::statemachine
