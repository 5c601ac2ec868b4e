#include "server/mvcc/store.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/fields.h"
#include "server/mvcc/range_task.h"

namespace quorate::server::mvcc {
namespace {

using storage::Family;

}  // namespace

Result<std::unique_ptr<Store>> Store::Open(const Parts& parts) {
  return Open(parts, TRY(Restore(*parts.backend)));
}

std::unique_ptr<Store> Store::Open(const Parts& parts, Restored restored) {
  std::unique_ptr<Store> store(new Store(parts));
  store->Take(std::move(restored));
  return store;
}

std::unique_ptr<KeyIndex> Store::Reload(Restored restored) {
  CHECK(idle() && pending_.empty() && !in_txn_);
  std::unique_ptr<KeyIndex> former = std::move(index_);
  cache_ = RecordCache(parts_.cache_bytes);
  Take(std::move(restored));
  ++origin_.reloads;
  return former;
}

Store::~Store() {
  CHECK(readers_.empty());
}

void Store::Take(Restored restored) {
  index_ = std::move(restored.index);
  count_cache_ = CountCache();
  index_->VisitLeases([this](LeaseId lease, std::string_view key) { MoveLease(key, {}, lease); });
  revision_ = restored.revision;
  committed_revision_ = revision_;
  compact_revision_ = restored.compact_revision;
  finished_compact_revision_ = restored.finished_compact_revision;
  digests_ = RowDigests(revision_);
  count_ = {restored.totals, restored.count, finished_compact_revision_};
  origin_.is_unconfirmed_copy = restored.is_unconfirmed_copy;
  origin_.is_confirmation_owed = false;
  compaction_.reset();
  compaction_hashes_ = CompactionHashes();
  checkpoint_ = restored.checkpoint;
  walk_.reset();
  since_checkpoint_.rows = restored.rows;
  since_checkpoint_.bytes = restored.bytes;
}

void Store::MoveLease(std::string_view key, LeaseId from, LeaseId to) {
  if (from != to && from != LeaseId{}) parts_.leases->Detach(from, key);
  // Data from etcd can name a lease that does not exist. If that ID is granted later, the next put
  // attaches the key, although `from` equals `to`.
  if (to != LeaseId{} && parts_.leases->Exists(to)) parts_.leases->Attach(to, key);
}

std::shared_ptr<storage::Reader> Store::NewView() const {
  if (frozen_) return frozen_->view;
  return views_->Track(parts_.backend->NewView());
}

std::shared_ptr<const storage::Reader> Store::SourceFor(const ReadBudget& budget) const {
  if (frozen_) return frozen_->view;
  if (!budget.has_pool()) return {std::shared_ptr<void>(), parts_.backend};
  return views_->Track(parts_.backend->NewLiveView(),
                       readers_.empty() ? revision_ : *readers_.begin());
}

std::optional<RangeAnswer> Store::TryGet(const RangeQuery& query) {
  const bool plain_get = query.range_end.empty() && !query.keys_only && !query.count_only &&
                         !query.has_filters() && !query.rows_only && query.page_bytes == 0;
  const Result<RevisionId> at = view().At(query.revision);
  if (!plain_get || !at.ok()) return std::nullopt;
  RangeAnswer answer;
  answer.revision = revision_;
  if (const auto id = index_->Find(query.key, at->main)) {
    const std::optional<std::string_view> record = FindInMemory(*id);
    if (!record) return std::nullopt;
    answer.count = answer.rows = 1;
    answer.body.reserve(fields::TextSize(record->size()) + fields::NumberSize(1));
    fields::AppendText(answer.body, query.rows_field, *record);
    AppendMoreAndCount(answer, &answer.body);
  }
  ++counts_.ranges;
  return answer;
}

Result<RangeAnswer> Store::Range(const RangeQuery& query) {
  if (std::optional<RangeAnswer> answer = TryGet(query)) return std::move(*answer);
  const std::unique_ptr<RangeTask> task = TRY(StartRange(query));
  TRY(task->Step(ReadBudget::kUnlimited));
  return task->Take();
}

Result<std::unique_ptr<RangeTask>> Store::StartRange(const RangeQuery& query) {
  return StartRange(query, view());
}

Result<std::unique_ptr<RangeTask>> Store::StartRange(const RangeQuery& query,
                                                     const ReadView& view) {
  ++counts_.ranges;
  const RevisionId at = TRY(view.At(query.revision));
  return std::make_unique<RangeTask>(*this, query, view, at);
}

Result<std::optional<std::string>> Store::Get(std::string_view key, Revision at) {
  const auto id = index_->Find(key, TRY(view().At(at)).main);
  if (!id) return std::optional<std::string>();
  return std::optional<std::string>(TRY(View(*id)));
}

std::optional<KeyState> Store::StateOf(std::string_view key, Revision at) const {
  const auto cursor = index_->Seek(key);
  if (!cursor.Valid() || cursor.entry().key() != key) return std::nullopt;
  return index_->StateAt(cursor.entry(), RevisionId::EndOf(at));
}

std::optional<KeyState> Store::FindUncached(std::string_view key) const {
  const auto id = index_->Find(key, revision_);
  if (!id || cache_.Contains(*id) || FindPending(*id)) return std::nullopt;
  return StateOf(key, revision_);
}

Result<Record> Store::DecodeStored(std::string_view bytes) const {
  Record record;
  if (Decode(bytes, &record)) return record;
  return parts_.backend->Report(DamagedStore("a record cannot be decoded"));
}

Result<std::string_view> Store::View(RevisionId id) {
  if (const auto pending = FindPending(id)) return *pending;
  if (const auto cached = cache_.Find(id)) return *cached;
  const RowName name(id, false);
  if (!TRY(parts_.backend->Get(Family::kRev, name.text(), &scratch_))) {
    return parts_.backend->Report(DamagedStore("row " + ToHex(name.text()) + " is missing"));
  }
  cache_.Add(id, scratch_);
  return std::string_view(scratch_);
}

std::optional<std::string_view> Store::FindInMemory(RevisionId id) {
  if (const auto pending = FindPending(id)) return pending;
  if (const auto cached = cache_.Find(id)) return cached;
  const auto stored = FindInBackendMemory(id);
  if (stored) cache_.Add(id, *stored);
  return stored;
}

std::optional<std::string_view> Store::FindInBackendMemory(RevisionId id) {
  const RowName name(id, false);
  if (!parts_.backend->GetFromMemory(Family::kRev, name.text(), &scratch_)) return std::nullopt;
  return scratch_;
}

std::optional<std::string_view> Store::FindPending(RevisionId id) const {
  if (pending_.empty() || id < pending_.front().id) return std::nullopt;
  const auto found = std::lower_bound(pending_.begin(), pending_.end(), id,
                                      [](const Pending& a, RevisionId b) { return a.id < b; });
  if (found == pending_.end() || found->id != id) return std::nullopt;
  return parts_.batch->value(parts_.batch->ops()[found->op]);
}

std::unique_ptr<HistoryCursor> Store::History(Revision from, Revision to) const {
  return std::make_unique<HistoryCursor>(*parts_.backend, HistoryOptions(from, to));
}

HistoryCursor::Options Store::HistoryOptions(Revision from, Revision to) const {
  // Of a count, a scan of a part uses only the revision.
  return {.begin = std::max(from, Revision{1}),
          .end = to,
          .compact_revision = compact_revision_,
          .count = HistoryCount{committed_revision_, compact_revision_, {}}};
}

// A reader thread may be committing the batch now.
void Store::ConfirmCopy() {
  if (std::exchange(origin_.is_unconfirmed_copy, false)) origin_.is_confirmation_owed = true;
}

void Store::Committed() {
  pending_.clear();
  committed_revision_ = revision_;
}

}  // namespace quorate::server::mvcc
