// The part of Store that starts and steps its background work: compactions, checkpoints and hashes.
#include <algorithm>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/site.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

using storage::Family;

namespace {

// The fewest changes that make a checkpoint due, and that make it worthwhile while the loop is
// idle. Reading 100,000 small rows at a restart takes a tenth of a second.
constexpr std::size_t kCheckpointChanges = 100000;
constexpr std::size_t kCheckpointChangesIdle = 2000;
// Large rows make it due sooner: after about ten times the checkpoint's own size, or this minimum.
constexpr std::uint64_t kCheckpointBytes = std::uint64_t{256} << 20;
constexpr std::uint64_t kCheckpointBytesPerKey = 256;

}  // namespace

Status Store::Compact(Revision at) {
  if (at <= compact_revision_) return errors::Compacted();
  if (at > revision_) return errors::FutureRevision();
  // Without a hash, CompactStep begins the compaction when the previous one has finished.
  if (at > Revision{0} && finished_compact_revision_ == compact_revision_) {
    compaction_.emplace(at, compact_revision_, revision_);
  }
  compact_revision_ = at;
  parts_.batch->Put(Family::kMeta, storage::kScheduledCompact, RowName({at, 0}, false).text());
  return {};
}

bool Store::compaction_due() const {
  return finished_compact_revision_ < compact_revision_ && !HeldBack();
}

bool Store::HeldBack() const {
  return (!readers_.empty() && *readers_.begin() < compact_revision_) ||
         views_->PinsBelow(compact_revision_);
}

Status Store::CompactStep(StepBudget budget, const Readers& readers) {
  if (!compaction_due()) return {};
  CHECK(settled());
  if (!compaction_) compaction_.emplace(compact_revision_);
  const auto delete_row = [this](std::string_view key, RevisionId id, bool tombstone) {
    parts_.batch->Delete(Family::kRev, RowName(id, tombstone).text());
    ++counts_.compacted;
    --count_.totals.rows;
    const bool unknown =
        (checkpoint_ && id.main > checkpoint_->begin) || (walk_ && id.main > walk_->head().begin);
    if (tombstone && unknown) NoteDropped(id, key, parts_.batch);
  };
  ReadBudget reads(ReadBudget::kUnlimited, readers);
  const auto source = [&] { return SourceFor(reads); };
  const Compaction::Parts parts{source, reads, *index_, digests_, delete_row};
  if (!TRY(compaction_->Step(parts, budget))) return {};
  QUORATE_CRASH_SITE("mvcc.before_finished_compaction");
  finished_compact_revision_ = compaction_->at();
  if (const auto& hash = compaction_->hash()) compaction_hashes_.Add(*hash);
  compaction_.reset();
  parts_.batch->Put(Family::kMeta, storage::kFinishedCompact,
                    RowName({finished_compact_revision_, 0}, false).text());
  return {};
}

bool Store::checkpoint_due() const {
  const std::size_t keys = index_->key_count();
  return since_checkpoint_.rows > std::max(kCheckpointChanges, keys / 2) ||
         since_checkpoint_.bytes > std::max(kCheckpointBytes, keys * kCheckpointBytesPerKey);
}

bool Store::checkpoint_worthwhile() const {
  return since_checkpoint_.rows > std::max(kCheckpointChangesIdle, index_->key_count() / 32);
}

bool Store::CheckpointStep(std::size_t keys_max) {
  CHECK(settled());
  if (!walk_) {
    walk_.emplace(checkpoint_, revision_);
    since_checkpoint_.rows = 0;
    since_checkpoint_.bytes = 0;
  }
  if (!walk_->Step(*index_, keys_max, parts_.batch)) return false;
  checkpoint_ = walk_->head();
  walk_.reset();
  return true;
}

// During a compaction, only the rows of existing keys are sure to stay. After a restart, the index
// may even list rows that the compaction has already removed.
HistoryCount Store::CountNow() const {
  if (frozen_) return frozen_->count;
  HistoryCount count{revision_, compact_revision_, count_.totals};
  if (finished_compact_revision_ < compact_revision_) count.totals.rows = count.totals.keys;
  return count;
}

bool Store::RenewCount(std::int64_t lag_max) {
  const bool confirms = std::exchange(origin_.is_confirmation_owed, false);
  if (confirms) parts_.batch->Delete(Family::kIndex, storage::kUnconfirmedCopy);
  const auto& stored = count_.stored;
  const bool is_recent = stored && stored->compact_revision == compact_revision_ &&
                         count_.finished_compaction == finished_compact_revision_ &&
                         revision_.value - stored->revision.value <= lag_max;
  if (is_recent || revision_ == Revision{1}) return confirms;
  PutHistoryCount(count_.stored.emplace(CountNow()), parts_.batch);
  count_.finished_compaction = finished_compact_revision_;
  return true;
}

void Store::NoteWritten(const Written& change, std::string_view record) {
  digests_.Add(change.id, change.deleted, record);
  count_.totals.Add(change.id, change.deleted, change.previous);
  ++counts_.written;
  ++since_checkpoint_.rows;
  since_checkpoint_.bytes += record.size();
}

Result<std::unique_ptr<HashTask>> Store::StartHash(Revision at) {
  if (at > Revision{0} && at < compact_revision_) return errors::Compacted();
  if (at > revision_) return errors::FutureRevision();
  return std::unique_ptr<HashTask>(new HashTask(*this, at > Revision{0} ? at : revision_));
}

}  // namespace quorate::server::mvcc
