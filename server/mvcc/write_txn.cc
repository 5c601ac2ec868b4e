#include "foundation/base/check.h"
#include "server/mvcc/range_task.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

using storage::Family;

WriteTxn::WriteTxn(Store& store) : store_(store), main_(store.revision_ + 1) {
  CHECK(!store_.in_txn_);
  CHECK(store_.committed_revision_ <= store_.revision_);
  CHECK(store_.compact_revision_ <= store_.revision_);
  store_.in_txn_ = true;
  store_.writing_.clear();
  store_.counts_.operations = 0;
}

WriteTxn::~WriteTxn() {
  CHECK(ended_);
}

Revision WriteTxn::revision() const {
  return changed() ? main_ : store_.revision_;
}

RevisionId WriteTxn::NextId() const {
  CHECK(!ended_ && store_.in_txn_);
  return {main_, static_cast<std::int64_t>(store_.writing_.size())};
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
  store_.cache_.Add(id, {place, bytes});
  CHECK(store_.pending_.empty() || store_.pending_.back().id < id);
  store_.pending_.push_back({id, op});
  store_.writing_.push_back({id, false, op, written.previous});
  store_.NoteWritten(store_.writing_.back(), {place, bytes});
  store_.MoveLease(key, written.previous_lease, lease);
}

std::int64_t WriteTxn::DeleteRange(std::string_view key, std::string_view range_end) {
  ++store_.counts_.operations;
  ++store_.counts_.deletes;
  // Views of entries, which stay in place until they are compacted.
  std::vector<std::string_view> doomed;
  store_.index_->Scan(key, range_end, revision(), [&](std::string_view found, RevisionId) {
    doomed.push_back(found);
    return true;
  });
  for (const std::string_view one : doomed) Delete(one);
  return static_cast<std::int64_t>(doomed.size());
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
  store_.writing_.push_back({id, true, op, written.previous});
  store_.NoteWritten(store_.writing_.back(), batch.value(batch.ops()[op]));
  store_.MoveLease(key, written.previous_lease, {});
}

Result<std::unique_ptr<RangeTask>> WriteTxn::StartRange(const RangeQuery& query) {
  ++store_.counts_.operations;
  ReadView view = store_.view();
  if (changed()) view.last = store_.writing_.back().id;
  return store_.StartRange(query, view);
}

Result<std::optional<std::string>> WriteTxn::Get(std::string_view key) {
  ++store_.counts_.operations;
  ++store_.counts_.ranges;
  const auto id = store_.index_->Find(key, revision());
  if (!id) return std::optional<std::string>();
  return std::optional<std::string>(TRY(store_.View(*id, &store_.scratch_)));
}

Revision WriteTxn::End() {
  CHECK(!ended_);
  CHECK(main_ == store_.revision_ + 1);
  ended_ = true;
  if (store_.counts_.operations > 1) ++store_.counts_.txns;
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
