#include "server/statemachine/machine.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/log.h"
#include "foundation/base/site.h"
#include "server/snapshot/conf_state.h"

namespace quorate::server::statemachine {
namespace {

// etcd looks for expired leases twice a second and revokes up to 500 a time.
constexpr auto kExpiryInterval = std::chrono::milliseconds(500);
constexpr std::size_t kExpiredMax = 500;
constexpr std::size_t kCheckpointedLeasesPerTick = 1000;
// A lost revocation is proposed again after this time.
constexpr auto kRevokeRetry = std::chrono::seconds(3);
// How often an installation checks whether views and long reads of the old store have ended.
constexpr auto kIdlePoll = std::chrono::milliseconds(20);
// History rows that one round reads for watchers that catch up.
constexpr std::size_t kCatchUpRows = 1000;
// Keys that one turn writes of an index checkpoint: a fraction of a millisecond.
constexpr std::size_t kCheckpointKeys = 2000;
// How often the machine checks whether to give space back to the disk.
constexpr auto kSpaceLook = std::chrono::milliseconds(20);
// The stored count of the history may lag so many revisions. A scan checks those for gaps.
constexpr std::int64_t kCountLagMax = 256;
// A store that has not changed for this long is idle.
constexpr auto kIdle = std::chrono::seconds(2);

void LogRestored(const mvcc::Restored& restored) {
  if (!restored.refused.empty()) {
    log::Warn("cannot use the checkpoint of the key index; reading the whole history instead",
              {{"error", restored.refused}});
  }
  log::Info("restored the key index", {{"keys", restored.index->key_count()},
                                       {"revision", restored.revision},
                                       {"checkpoint", restored.checkpoint.has_value()},
                                       {"rows-read", restored.rows}});
}

}  // namespace

Result<std::unique_ptr<Machine>> Machine::Open(const MachineOptions& options,
                                               std::unique_ptr<storage::Backend> backend,
                                               const io::Clock& clock, MachineServices& services,
                                               auth::Tokens& tokens) {
  std::unique_ptr<Machine> machine(new Machine(options, std::move(backend), clock, services));
  TRY(machine->OpenParts(tokens));
  TRY(machine->backend().health());
  return machine;
}

Machine::Machine(const MachineOptions& options, std::unique_ptr<storage::Backend> backend,
                 const io::Clock& clock, MachineServices& services)
    : options_(options),
      clock_(clock),
      services_(services),
      backend_(std::move(backend)),
      lessor_(lease::Options{.ttl_min = options.lease_ttl_min,
                             .run_out = options.leases_run_out,
                             .checkpoint_interval = options.lease_checkpoint_interval},
              clock),
      cluster_(options.cluster, options.max_learners) {}

Machine::~Machine() = default;

Status Machine::OpenParts(auth::Tokens& tokens) {
  TRY(lessor_.Load(*backend_));
  TRY(cluster_.Load(*backend_));
  mvcc::Restored restored = TRY(mvcc::Restore(*backend_));
  LogRestored(restored);
  store_ = mvcc::Store::Open({.backend = backend_.get(),
                              .batch = &batch_,
                              .leases = &lessor_,
                              .cache_bytes = options_.record_cache_bytes,
                              .reader_pool = options_.reader_pool},
                             std::move(restored));
  hub_ = std::make_unique<watch::Hub>(*store_, options_.watch_round);
  store_->SetListener(hub_.get());
  prefetcher_ = std::make_unique<Prefetcher>(
      *store_, *hub_,
      mvcc::Readers{options_.reader_pool, mvcc::ReaderPool::kApplyFlow, options_.wake});
  applier_ =
      TRY(apply::Applier::Open({.backend = backend_.get(),
                                .batch = &batch_,
                                .store = store_.get(),
                                .lessor = &lessor_,
                                .cluster = &cluster_,
                                .tokens = &tokens,
                                .waiters = &waiters_,
                                .wake = options_.wake},
                               {.cluster = options_.cluster,
                                .member = options_.self,
                                .quota_bytes = options_.quota_bytes,
                                .write_response_bytes_max = options_.write_response_bytes_max}));
  return {};
}

node::Outcome Machine::Apply(const raft::Entry& entry) {
  const bool is_measured = options_.observer != nullptr && !entry.data.empty() &&
                           entry.index > applier_->position().index;
  const io::Clock::Instant began = is_measured && !InEntry() ? clock_.Now() : large_deletion_began_;
  node::Outcome outcome = applier_->ApplyEntry(entry, mvcc::ReadBudget::kFirstSlice);
  if (is_measured) {
    options_.observer->Applied(entry.data.view(), !outcome.refused, clock_.Now() - began);
  }
  return outcome;
}

node::ChangeOutcome Machine::ApplyConfChange(const raft::Entry& entry, raft::ConfChange change) {
  const MemberId member = change.member;
  node::ChangeOutcome outcome = applier_->ApplyConfChange(entry, std::move(change));
  if (!outcome.status.ok()) {
    log::Warn("refused a committed membership change", {{"index", entry.index},
                                                        {"member", ToHex(member.value)},
                                                        {"error", outcome.status.error().message}});
  }
  return outcome;
}

void Machine::SetConfState(const raft::ConfState& state) {
  applier_->SetConfState(snapshot::ToJson(state));
}

Status Machine::Commit() {
  return applier_->Commit();
}

Status Machine::StartFlush() {
  flush_owed_ = InEntry();
  if (flush_owed_) return {};
  QUORATE_CRASH_SITE("app.before_flush");
  Status started = backend_->Flush(storage::Backend::Wait::kNo);
  flush_owed_ = !started.ok() && started.error().code == Code::kUnavailable;
  return flush_owed_ ? Status() : started;
}

LogIndex Machine::FlushedIndex() const {
  return backend_->FlushedIndex();
}

// The receiver of files takes the configuration from them. After etcd has sent a database that is
// newer than its message, the store has the message's configuration until the log has caught up.
Result<std::shared_ptr<node::SnapshotSource>> Machine::OpenSnapshot() {
  const bool caught_up = applier_->position().index > ahead_until_;
  return services_.MakeSnapshot({.view = NewView(),
                                 .backend = caught_up ? backend_.get() : nullptr,
                                 .installing = &installing_});
}

void Machine::Install(const raft::Snapshot& snapshot, std::function<void(Status)> done) {
  log::Info("applying snapshot", {{"index", snapshot.metadata.index}});
  if (Status ended = applier_->EndLargeDeletion(); !ended.ok()) return done(std::move(ended));
  services_.ReadSnapshot(
      snapshot.metadata, *backend_,
      [this, metadata = snapshot.metadata, done = std::move(done)](Result<Incoming> incoming) {
        if (!incoming.ok()) return done(incoming.error());
        applier_->AbandonReads();
        prefetcher_->Clear();
        hub_->AbandonReads();
        installing_ = true;
        InstallWhenIdle(metadata, std::make_shared<Incoming>(std::move(*incoming)), done);
      });
}

// Views and long reads must end before the store under them is replaced; no new ones begin
// meanwhile.
void Machine::InstallWhenIdle(const raft::SnapshotMetadata& snapshot,
                              std::shared_ptr<Incoming> incoming,
                              std::function<void(Status)> done) {
  if (!store_->idle() || QUORATE_SITE("app.install_later")) {
    services_.After(kIdlePoll,
                    [this, snapshot, incoming = std::move(incoming), done = std::move(done)] {
                      InstallWhenIdle(snapshot, incoming, done);
                    });
    return;
  }
  Status installed = Swap(snapshot, *incoming);
  installing_ = false;
  if (installed.ok()) {
    log::Info("applied snapshot",
              {{"index", backend_->position().index}, {"revision", store_->revision()}});
  }
  done(std::move(installed));
}

Status Machine::Swap(const raft::SnapshotMetadata& snapshot, Incoming& incoming) {
  const bool was_primary = lessor_.primary();
  QUORATE_CRASH_SITE("app.before_adopt");
  TRY(backend_->Adopt(std::move(incoming.backend)));
  if (backend_->position().index > snapshot.index) ahead_until_ = backend_->position().index;
  QUORATE_CRASH_SITE("app.before_reload");
  TRY(lessor_.Load(*backend_));
  TRY(cluster_.Load(*backend_));
  LogRestored(incoming.restored);
  std::shared_ptr<void> former = store_->Reload(std::move(incoming.restored));
  TRY(applier_->Reload());
  hub_->Reloaded();
  if (was_primary) lessor_.Promote(options_.lease_extension);
  services_.ForgetSnapshot(snapshot, std::move(former));
  return {};
}

Status Machine::Close() {
  TRY(backend_->health());
  TRY(applier_->EndLargeDeletion());
  // If applying failed, the store has changes that will never be committed, so no checkpoint is
  // taken.
  const bool wanted = store_->checkpointing() || store_->checkpoint_worthwhile();
  if (wanted && store_->settled()) {
    while (!TRY(applier_->CheckpointStep(kCheckpointKeys))) {
    }
  }
  TRY(RenewCount(0));
  return backend_->Flush(storage::Backend::Wait::kYes);
}

Status Machine::RenewCount(std::int64_t lag_max) {
  return store_->settled() && store_->RenewCount(lag_max) ? Commit() : Status();
}

node::PeerUrls Machine::Peers() const {
  node::PeerUrls peers;
  const auto roster = cluster_.roster();
  for (const auto& [id, member] : roster->members) {
    if (id != options_.self) peers[id] = member.peer_urls;
  }
  return peers;
}

void Machine::Lead(bool leading) {
  if (leading) {
    lessor_.Promote(options_.lease_extension);
  } else {
    lessor_.Demote();
  }
}

void Machine::Tick() {
  lessor_.PauseExpiry(applier_->alarms().closed());
  ExpireLeases();
  const auto checkpoints = lessor_.TakeCheckpoints(kCheckpointedLeasesPerTick);
  if (!checkpoints.empty()) services_.CheckpointLeases(checkpoints);
}

void Machine::ExpireLeases() {
  const auto now = clock_.Now();
  if (!lessor_.primary() || now < next_expiry_check_) return;
  next_expiry_check_ = now + kExpiryInterval;
  QUORATE_CRASH_SITE("app.before_expiry");
  for (const LeaseId lease : lessor_.TakeExpired(kExpiredMax, kRevokeRetry)) {
    services_.RevokeLease(lease);
  }
}

Result<bool> Machine::Work(std::vector<node::Outcome>& finished) {
  TRY(backend_->health());
  TRY(applier_->ContinueResponses(finished));
  if (InEntry()) return applier_->responses_due();
  mvcc::ReadBudget catch_up(mvcc::ReadBudget::kSlice, watch_readers_);
  if (hub_->catch_up_due()) {
    TRY(hub_->CatchUp(QUORATE_SITE("app.catch_up_one_row") ? 1 : kCatchUpRows, catch_up));
  }
  TRY(Compact(finished));
  TRY(RenewCount(kCountLagMax));
  if (flush_owed_) TRY(StartFlush());
  GiveSpaceBack(clock_.Now());
  TRY(Checkpoint(clock_.Now()));
  if (applier_->BeginLargeDeletion()) large_deletion_began_ = clock_.Now();
  return (hub_->catch_up_due() && !catch_up.waits()) || applier_->responses_due() ||
         store_->checkpointing();
}

// Does one step of a compaction, if one is due. A write needs several turns, so the pause counts
// from the end of the step: however slow that was, the write does not wait for a second one.
Status Machine::Compact(std::vector<node::Outcome>& finished) {
  compaction_pace_.NoteWritten(store_->counts().written,
                               store_->finished_compact_revision() < store_->compact_revision());
  if (!applier_->maintenance_due()) return {};
  const auto now = clock_.Now();
  const std::optional<CompactionPace::Step> step = compaction_pace_.NextStep(now);
  if (!step) return {};
  const std::size_t rows = QUORATE_SITE("app.compact_one_row") ? 1 : step->rows;
  const auto late = [this, until = now + step->time] { return clock_.Now() >= until; };
  QUORATE_CRASH_SITE("app.before_compaction_step");
  const std::uint64_t removed_before = store_->counts().compacted;
  std::vector<apply::Outcome> outcomes =
      TRY(applier_->Maintain(mvcc::StepBudget(rows, step->bytes, late)));
  const std::uint64_t removed = store_->counts().compacted - removed_before;
  compaction_pace_.NoteRemoved(removed);
  ReportCompactionStep(now, removed);
  for (apply::Outcome& outcome : outcomes) finished.push_back(std::move(outcome));
  if (applier_->maintenance_due()) {  // the next compaction does not wait for this one's pause
    services_.After(compaction_pace_.BeginPause(clock_.Now()), [] {});
  }
  return {};
}

void Machine::ReportCompactionStep(io::Clock::Instant began, std::uint64_t removed_revisions) {
  if (options_.observer == nullptr) return;
  const auto now = clock_.Now();
  options_.observer->CompactionStepped(removed_revisions, now - began);
  if (!compaction_began_) compaction_began_ = began;
  if (store_->finished_compact_revision() < store_->compact_revision()) return;
  options_.observer->CompactionFinished(store_->compact_revision(),
                                        now - *std::exchange(compaction_began_, std::nullopt));
}

// Writes one slice of the index checkpoint, if one has begun or should begin.
Status Machine::Checkpoint(io::Clock::Instant now) {
  if (!store_->checkpointing()) {
    if (store_->revision() != revision_seen_) {
      revision_seen_ = store_->revision();
      changed_at_ = now;
    }
    const bool idle = now - changed_at_ >= kIdle;
    const bool wanted = store_->checkpoint_due() || (idle && store_->checkpoint_worthwhile()) ||
                        QUORATE_SITE("app.checkpoint_now");
    if (!wanted) return {};
  }
  QUORATE_CRASH_SITE("app.before_checkpoint_step");
  const std::size_t keys = QUORATE_SITE("app.checkpoint_one_key") ? 1 : kCheckpointKeys;
  const bool complete = TRY(applier_->CheckpointStep(keys));
  QUORATE_CRASH_SITE("app.after_checkpoint_step");
  if (!complete) return {};
  return StartFlush();
}

void Machine::GiveSpaceBack(io::Clock::Instant now) {
  if (now < next_space_look_) return;
  next_space_look_ = now + kSpaceLook;
  if (applier_->reclamation().Step()) services_.After(kSpaceLook, [] {});
}

storage::Sizes Machine::sizes() const {
  const std::uint64_t bytes = applier_->quota().used();
  return {.bytes_total = bytes, .bytes_in_use = bytes, .bytes_on_disk = backend_->disk_bytes()};
}

}  // namespace quorate::server::statemachine
