// Compaction and hashing: the part of Store that walks the history in steps.
#include <algorithm>
#include <string>
#include <vector>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/crc32c.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/site.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

using storage::Family;

namespace {

// The fewest changes that make a checkpoint due, and that make it worthwhile while the loop is
// idle. Reading 100,000 rows at a restart takes a tenth of a second.
constexpr std::size_t kCheckpointChanges = 100000;
constexpr std::size_t kCheckpointChangesIdle = 2000;

}  // namespace

Status Store::Compact(Revision at) {
  if (at <= compact_revision_) return errors::Compacted();
  if (at > revision_) return errors::FutureRevision();
  // Compaction keeps a tombstone that stands exactly at its revision. If the former compaction is
  // not finished, the new one must begin at the former revision, or these tombstones stay for ever.
  if (finished_compact_revision_ < compact_revision_) {
    compact_from_ =
        std::min(compact_from_, std::string(RowName({compact_revision_, 0}, false).text()));
    compact_key_.clear();
  }
  compact_revision_ = at;
  parts_.batch->Put(Family::kMeta, storage::kScheduledCompact, RowName({at, 0}, false).text());
  return {};
}

bool Store::compaction_due() const {
  return finished_compact_revision_ < compact_revision_ && !HeldBack();
}

bool Store::HeldBack() const {
  return !readers_.empty() && *readers_.begin() < compact_revision_;
}

// A key has something to remove at revision C only if it changed after the previous compaction P,
// or if it has a tombstone at P. So the rows of [P, C] name every key to look at, and older rows
// need not be read.
Status Store::CompactStep(std::size_t rows_max) {
  if (!compaction_due()) return {};
  CHECK(pending_.empty() && !in_txn_);
  if (compact_by_index_) {
    CompactIndexStep(rows_max);
    return {};
  }
  const RowName end({compact_revision_ + 1, 0}, false);
  const auto cursor = parts_.backend->Scan(Family::kRev, compact_from_, end.text());
  for (; cursor->Valid() && rows_max > 0; cursor->Next(), --rows_max) {
    Record record;
    if (!Decode(cursor->value(), &record)) {
      return Error{Code::kDataLoss, "revision store: row " + ToHex(cursor->key())};
    }
    CompactKey(record.key);
  }
  TRY(cursor->status());
  if (cursor->Valid()) {
    compact_from_.assign(cursor->key());
    return {};
  }
  FinishCompaction();
  return {};
}

void Store::CompactKey(std::string_view key) {
  storage::Batch& batch = *parts_.batch;
  index_->Compact(key, compact_revision_, [&](RevisionId id, bool tombstone) {
    batch.Delete(Family::kRev, RowName(id, tombstone).text());
    const bool unknown =
        (checkpoint_ && id.main > checkpoint_->begin) || (walk_ && id.main > walk_->head().begin);
    if (tombstone && unknown) NoteDropped(id, key, &batch);
  });
}

void Store::CompactIndexStep(std::size_t keys_max) {
  std::vector<std::string> keys;
  bool more = false;
  index_->VisitRows(compact_key_, [&](const IndexRow& row) {
    more = keys_max == 0;
    if (more) {
      compact_key_.assign(row.key);
      return false;
    }
    --keys_max;
    if (row.latest.tombstone() || !row.history.empty()) keys.emplace_back(row.key);
    return true;
  });
  for (const std::string& key : keys) CompactKey(key);
  if (more) return;
  compact_by_index_ = false;
  FinishCompaction();
}

void Store::FinishCompaction() {
  QUORATE_CRASH_SITE("mvcc.before_finished_compaction");
  finished_compact_revision_ = compact_revision_;
  const RowName finished({compact_revision_, 0}, false);
  compact_from_.assign(finished.text());
  parts_.batch->Put(Family::kMeta, storage::kFinishedCompact, finished.text());
}

bool Store::checkpoint_due() const {
  return changes_since_checkpoint_ > std::max(kCheckpointChanges, index_->key_count() / 2);
}

bool Store::checkpoint_worthwhile() const {
  return changes_since_checkpoint_ > std::max(kCheckpointChangesIdle, index_->key_count() / 32);
}

bool Store::CheckpointStep(std::size_t keys_max) {
  CHECK(pending_.empty() && !in_txn_);
  if (!walk_) {
    walk_.emplace(checkpoint_, revision_);
    changes_since_checkpoint_ = 0;
  }
  if (!walk_->Step(*index_, keys_max, parts_.batch)) return false;
  checkpoint_ = walk_->head();
  walk_.reset();
  return true;
}

Result<std::unique_ptr<HashTask>> Store::StartHash(Revision at) {
  if (at > Revision{0} && at < compact_revision_) return errors::Compacted();
  if (at > revision_) return errors::FutureRevision();
  return std::unique_ptr<HashTask>(new HashTask(*this, at > Revision{0} ? at : revision_));
}

// etcd's compaction keeps a tombstone that stands exactly at its revision, so it keeps something
// even where no key exists any more.
Result<std::unique_ptr<HashTask>> Store::StartCompactionHash(Revision at) {
  auto task = TRY(StartHash(at));
  if (!task->keep_empty_) return task;
  const auto cursor = parts_.backend->Scan(Family::kRev, RowName({at, 0}, false).text(),
                                           RowName({at + 1, 0}, false).text());
  for (; cursor->Valid() && task->keep_empty_; cursor->Next()) {
    const auto row = DecodeRowName(cursor->key());
    task->keep_empty_ = !row || !row->tombstone;
  }
  TRY(cursor->status());
  return task;
}

HashTask::HashTask(Store& store, Revision at) : store_(store), keep_empty_(true) {
  CHECK(store_.pending_.empty() && !store_.in_txn_);
  hash_ = {Crc32c(0, AsBytes("key")), at, store_.compact_revision_, store_.revision_};
  store_.index_->Scan("", std::string_view("\0", 1), at, [&](std::string_view key, RevisionId) {
    keep_empty_ = !store_.index_->FindKept(key, at);
    return keep_empty_;
  });
  view_ = store_.parts_.backend->NewView();
  cursor_ = view_->Scan(Family::kRev, "", RowName({at + 1, 0}, false).text());
  store_.readers_.insert(at);
}

HashTask::~HashTask() {
  store_.readers_.erase(store_.readers_.find(hash_.revision));
}

Result<bool> HashTask::Step(std::size_t rows_max) {
  for (; cursor_->Valid() && rows_max > 0; cursor_->Next(), --rows_max) {
    const auto row = DecodeRowName(cursor_->key());
    Record record;
    if (!row || !Decode(cursor_->value(), &record)) {
      return Error{Code::kDataLoss, "revision store: row " + ToHex(cursor_->key())};
    }
    // The hash must not depend on how far compaction has got. So a row at or below the compact
    // revision counts only if it is the newest of its key at the hashed revision and that key
    // exists there.
    if (row->id.main <= hash_.compact_revision && !keep_empty_) {
      const auto newest = store_.index_->FindKept(record.key, hash_.revision);
      if (!newest || *newest != row->id) continue;
    }
    if (row->id.main == hash_.compact_revision && row->tombstone) continue;
    hash_.hash = Crc32c(Crc32c(hash_.hash, AsBytes(cursor_->key())), AsBytes(cursor_->value()));
  }
  TRY(cursor_->status());
  return !cursor_->Valid();
}

}  // namespace quorate::server::mvcc
