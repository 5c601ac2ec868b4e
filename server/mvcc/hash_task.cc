#include "server/mvcc/hash_task.h"

#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/crc32c.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

// During a compaction, CountsCompactedRow also reads the index at the compact revision.
HashTask::HashTask(Store& store, Revision at)
    : store_(store),
      pin_(store.Pin(store.finished_compact_revision_ < store.compact_revision_
                         ? store.compact_revision_
                         : at)),
      finished_compaction_(store.finished_compact_revision_) {
  CHECK(store_.settled() || store_.frozen_);
  hash_ = {Crc32c(0, AsBytes(kHashedBucket)), at, store_.compact_revision_, store_.revision_};
  hash_.has_keys = false;
  // The count covers all rows, so the scan also passes those after the hashed revision.
  const HistoryCursor::Options options{.compact_revision = hash_.compact_revision,
                                       .count = store_.CountNow()};
  const auto open = [options](const storage::Reader& view) {
    return std::make_unique<HistoryCursor>(view, options);
  };
  scan_ =
      std::make_shared<HistoryScan>(HistoryScan{store_.NewView(), open, hash_.compact_revision});
}

void HashTask::FindKeptKey(StepBudget budget) {
  if (!unsearched_) return;
  std::optional<std::string> next;
  store_.index_->VisitRows(*unsearched_, [&](const IndexRow& row) {
    if (budget.spent()) {
      next.emplace(row.key);
      return false;
    }
    budget.Charge(1);
    hash_.has_keys = store_.index_->FindKept(row.key, hash_.revision).has_value();
    return !hash_.has_keys;
  });
  unsearched_ = std::move(next);
}

Result<bool> HashTask::Step(const StepBudget& portion, ReadBudget& budget) {
  FindKeptKey(portion);
  if (unsearched_) return false;
  if (reading_ == nullptr) StartReading(portion, budget);
  if (!TRY(budget.Await(*reading_))) return false;
  const std::shared_ptr<DigestJob> read = std::move(reading_);
  if (!read->is_last() && budget.has_pool()) StartReading(portion, budget);
  for (const DigestJob::Row& row : read->rows()) AddRow(row);
  budget.Spend(read->rows().size());
  return read->is_last();
}

void HashTask::StartReading(const StepBudget& portion, const ReadBudget& budget) {
  reading_ = std::make_shared<DigestJob>(scan_, portion);
  budget.Start(reading_, ReadBudget::kSlice);
}

// etcd counts a row at or below the compact revision if it is its key's record at the hashed
// revision. Without any key there, it counts all rows that the compaction leaves.
bool HashTask::CountsCompactedRow(const DigestJob::Row& row) const {
  if (hash_.has_keys) return store_.index_->FindKept(row.key, hash_.revision) == row.name.id;
  return finished_compaction_ >= hash_.compact_revision ||
         store_.index_->Find(row.key, hash_.compact_revision) == row.name.id;
}

void HashTask::AddRow(const DigestJob::Row& row) {
  const RevisionId id = row.name.id;
  if (id.main > hash_.revision) return;
  const bool no_row_removed = store_.compact_revision_ == finished_compaction_;
  if (no_row_removed) store_.digests_.AddStored(row);
  if (id.main <= hash_.compact_revision && !CountsCompactedRow(row)) return;
  if (id.main == hash_.compact_revision && row.name.tombstone) return;
  hash_.hash = Crc32cConcat(hash_.hash, row.digest.crc, row.digest.bytes);
}

}  // namespace quorate::server::mvcc
