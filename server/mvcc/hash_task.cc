#include "server/mvcc/hash_task.h"

#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/crc32c.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

HashTask::HashTask(Store& store, Revision at)
    : store_(store), pin_(store.Pin(at)), finished_compaction_(store.finished_compact_revision_) {
  CHECK(store_.settled());
  hash_ = {Crc32c(0, AsBytes(kHashedBucket)), at, store_.compact_revision_, store_.revision_};
  view_ = store_.parts_.backend->NewView();
  // The count covers all rows, so the scan also passes those after the hashed revision.
  cursor_ = std::make_unique<HistoryCursor>(
      *view_, HistoryCursor::Options{.compact_revision = hash_.compact_revision,
                                     .count = store_.CountNow()});
}

void HashTask::FindKeptKey(StepBudget& budget) {
  if (!unsearched_) return;
  std::optional<std::string> next;
  store_.index_->VisitRows(*unsearched_, [&](const IndexRow& row) {
    if (budget.spent()) {
      next.emplace(row.key);
      return false;
    }
    budget.Charge(1);
    keep_empty_ = !store_.index_->FindKept(row.key, hash_.revision);
    return keep_empty_;
  });
  unsearched_ = std::move(next);
}

Result<bool> HashTask::Step(StepBudget budget) {
  FindKeptKey(budget);
  const bool no_row_removed = store_.compact_revision_ == finished_compaction_;
  for (; cursor_->Valid() && !budget.spent(); cursor_->Next()) {
    const DecodedRow* const row = &cursor_->row();
    const std::string_view value = cursor_->value();
    budget.Charge(1, value.size());
    if (row->id.main > hash_.revision) continue;
    const Record record = TRY(store_.DecodeStored(value));
    if (no_row_removed) store_.digests_.AddStored(cursor_->key(), *row, value);
    // The hash must not depend on how far compaction has got. So a row at or below the compact
    // revision counts only if it is the newest of its key at the hashed revision and that key
    // exists there.
    if (row->id.main <= hash_.compact_revision && !keep_empty_) {
      const auto newest = store_.index_->FindKept(record.key, hash_.revision);
      if (!newest || *newest != row->id) continue;
    }
    if (row->id.main == hash_.compact_revision && row->tombstone) continue;
    hash_.hash = Crc32c(Crc32c(hash_.hash, AsBytes(cursor_->key())), AsBytes(value));
  }
  TRY(cursor_->status());
  return !cursor_->Valid();
}

}  // namespace quorate::server::mvcc
