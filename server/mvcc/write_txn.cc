#include "server/mvcc/write_txn.h"

#include "foundation/base/check.h"
#include "server/mvcc/range_task.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

using storage::Family;

WriteTxn::WriteTxn(Store& store, Size size) : store_(store), main_(store.revision_ + 1) {
  CHECK(!store_.in_txn_);
  CHECK(store_.committed_revision_ <= store_.revision_);
  CHECK(store_.compact_revision_ <= store_.revision_);
  if (size == Size::kLarge) {
    CHECK(store_.parts_.batch->empty() && store_.committed_revision_ == store_.revision_);
    store_.frozen_ = {store_.NewView(), store_.CountNow()};
  }
  store_.in_txn_ = true;
  store_.writing_.clear();
  store_.counts_.operations = 0;
}

WriteTxn::~WriteTxn() {
  CHECK(ended_ || store_.frozen_);
}

Revision WriteTxn::revision() const {
  return changed() ? main_ : store_.revision_;
}

RevisionId WriteTxn::NextId() {
  CHECK(!ended_ && store_.in_txn_);
  return {main_, changes_++};
}

void WriteTxn::Put(std::string_view key, std::string_view value, LeaseId lease) {
  ++store_.counts_.operations;
  ++store_.counts_.puts;
  store_.counts_.put_bytes += key.size() + value.size();
  storage::Batch& batch = *store_.parts_.batch;
  const RevisionId id = NextId();
  const KeyIndex::Written written = store_.index_->Put(key, id, lease, value.size());
  const Record record{key, written.create_revision, main_, written.version, value, lease};
  const std::size_t bytes = EncodedSize(record);
  const std::size_t op = batch.ops().size();
  char* place = batch.PutInPlace(Family::kRev, RowName(id, false).text(), bytes);
  EncodeTo(record, place);
  store_.cache_.NoteReplaced(written.previous);
  store_.cache_.Add(id, std::string_view(place, bytes));
  CHECK(store_.pending_.empty() || store_.pending_.back().id < id);
  store_.pending_.push_back({id, op});
  Note({id, false, op, written.previous}, key, {place, bytes});
  store_.MoveLease(key, written.previous_lease, lease);
}

void WriteTxn::Note(const Store::Written& change, std::string_view key, std::string_view record) {
  store_.NoteWritten(change, record);
  if (!store_.frozen_) {
    store_.writing_.push_back(change);
  } else if (store_.listener_ != nullptr) {
    store_.listener_->OnLargeChange(main_, key, change.deleted);
  }
}

std::int64_t WriteTxn::DeleteRange(std::string_view key, std::string_view range_end) {
  const std::int64_t before = changes_;
  StepBudget unlimited(SIZE_MAX);
  DeleteSome(key, range_end, unlimited);
  return changes_ - before;
}

std::optional<std::string> WriteTxn::DeleteSome(std::string_view key, std::string_view range_end,
                                                StepBudget& budget) {
  if (!deleting_) {
    ++store_.counts_.operations;
    ++store_.counts_.deletes;
  }
  const KeyRange range = KeyRange::FromEtcd(key, range_end);
  std::optional<std::string> next;
  // Views of entries, which stay in place until they are compacted.
  std::vector<std::string_view> live;
  for (auto cursor = store_.index_->Seek(key); cursor.Valid(); cursor.Next()) {
    const KeyEntry& entry = cursor.entry();
    if (!range.Contains(entry.key())) break;
    if (budget.spent()) {
      next.emplace(entry.key());
      break;
    }
    budget.Charge(1, entry.key().size());
    if (!entry.latest.tombstone()) live.push_back(entry.key());
  }
  for (const std::string_view one : live) Delete(one);
  deleting_ = next.has_value();
  return next;
}

void WriteTxn::Delete(std::string_view key) {
  storage::Batch& batch = *store_.parts_.batch;
  const RevisionId id = NextId();
  const KeyIndex::Written written = store_.index_->Tombstone(key, id);
  const Record record{key, {}, {}, 0, {}, {}};
  const std::size_t op = batch.ops().size();
  char* place = batch.PutInPlace(Family::kRev, RowName(id, true).text(), EncodedSize(record));
  EncodeTo(record, place);
  store_.cache_.NoteReplaced(written.previous);
  Note({id, true, op, written.previous}, key, batch.value(batch.ops()[op]));
  store_.MoveLease(key, written.previous_lease, {});
}

Result<std::unique_ptr<RangeTask>> WriteTxn::StartRange(const RangeQuery& query) {
  ++store_.counts_.operations;
  ReadView view = store_.view();
  if (changed()) view.last = {main_, changes_ - 1};
  return store_.StartRange(query, view);
}

Result<std::optional<std::string>> WriteTxn::Get(std::string_view key) {
  ++store_.counts_.operations;
  ++store_.counts_.ranges;
  const auto id = store_.index_->Find(key, revision());
  if (!id) return std::optional<std::string>();
  return std::optional<std::string>(TRY(store_.View(*id)));
}

Revision WriteTxn::End() {
  CHECK(!ended_);
  CHECK(main_ == store_.revision_ + 1);
  ended_ = true;
  if (store_.counts_.operations > 1) ++store_.counts_.txns;
  store_.frozen_.reset();
  store_.in_txn_ = false;
  if (changed()) {
    store_.revision_ = main_;
    if (store_.listener_ != nullptr) Tell();
  }
  return store_.revision_;
}

void WriteTxn::Tell() {
  const storage::Batch& batch = *store_.parts_.batch;
  std::vector<Change> changes;
  std::vector<std::string> deletions;  // KeyValue bytes with key and mod_revision alone
  changes.reserve(store_.writing_.size());
  deletions.reserve(store_.writing_.size());
  for (const auto& written : store_.writing_) {
    std::string_view bytes = batch.value(batch.ops()[written.op]);
    Record record;
    CHECK(Decode(bytes, &record));
    CHECK(written.id.main == main_);
    CHECK(written.deleted || record.mod_revision == main_);
    if (written.deleted) {
      deletions.push_back(Encode({record.key, {}, main_, 0, {}, {}}));
      bytes = deletions.back();
    }
    changes.push_back({written.id, written.deleted, record.key, bytes, written.previous});
  }
  store_.listener_->OnChanges(main_, changes);
}

}  // namespace quorate::server::mvcc
