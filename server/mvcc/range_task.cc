#include "server/mvcc/range_task.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/fields.h"

namespace quorate::server::mvcc {
namespace {

constexpr std::size_t kPageRowOverhead = 64;  // at most, beyond key and value
// The most that a create revision, a version, a lease and a longer length can add to a row.
constexpr std::size_t kUnknownRowBytes = 34;
// The rows of a larger answer would push much of what is in use out of the record cache.
constexpr std::size_t kCachedAnswerBytesMax = std::size_t{256} << 10U;
constexpr std::size_t kSortedRowBytes = 48;  // and as much again for the copy of a value
constexpr std::int64_t kUnmeasuredSortRowsMax = 256;

// Rows are found in ascending key order, so only that order needs no sorting. Without an order, a
// target other than the key means ascending.
bool NeedsSorting(const RangeQuery& query) {
  return query.order == RangeQuery::Order::kDescend || query.target != RangeQuery::Target::kKey;
}

}  // namespace

RangeTask::RangeTask(Store& store, const RangeQuery& query, const ReadView& view, RevisionId at)
    : store_(store),
      key_(query.key),
      range_end_(query.range_end),
      query_(query),
      at_(at),
      pin_(std::in_place, store.readers_, PinnedRevision()),
      scan_(store, KeyRange::FromEtcd(key_, range_end_), at,
            query.target == RangeQuery::Target::kValue ? SIZE_MAX : 0) {
  query_.key = key_;
  query_.range_end = range_end_;
  answer_.revision = view.revision();
  if (query_.count_only || range_end_.empty() || !NeedsSorting(query_)) return;
  ranking_.emplace(query_.order == RangeQuery::Order::kDescend,
                   query_.limit > 0 ? static_cast<std::size_t>(query_.limit) : SIZE_MAX);
}

// Inside a transaction, the keys that it has yet to change are those of the revision before.
Revision RangeTask::PinnedRevision() const {
  return at_.ends_revision() ? at_.main : Revision{at_.main.value - 1};
}

Result<bool> RangeTask::Step(ReadBudget& budget) {
  if (!TRY(Measure(budget))) return false;
  TRY(CheckSize(bytes_));
  body_.Reserve(bytes_to_reserve());
  const bool done = TRY(Write(budget, body_));
  TRY(CheckSize(body_.size()));
  return done;
}

RangeAnswer RangeTask::Take() {
  CHECK(phase_ == Phase::kWritten);
  answer_.body = std::move(body_).Flatten();
  return std::move(answer_);
}

Status RangeTask::CheckSize(std::size_t bytes) const {
  if (bytes <= query_.bytes_max) return {};
  return AnswerTooLarge(bytes, query_.bytes_max);
}

Result<bool> RangeTask::MeasureSort(ReadBudget& budget) {
  const bool by_value = query_.target == RangeQuery::Target::kValue;
  if (!ranking_ || (!by_value && query_.limit > 0 && query_.limit <= kUnmeasuredSortRowsMax))
    return true;
  const auto never = [](const KeyState& /*key*/) { return false; };
  const auto add = [&](const KeyState& key, std::string_view /*value*/) -> Result<bool> {
    const std::size_t bytes =
        kSortedRowBytes + (by_value ? kSortedRowBytes + key.stamp.value_bytes() : 0);
    sort_bytes_ += bytes;
    sort_row_bytes_max_ = std::max(sort_row_bytes_max_, bytes);
    return true;
  };
  if (!TRY(scan_.Step(budget, never, add))) return false;
  scan_.Restart();
  const std::size_t ahead = by_value ? std::min(sort_bytes_, RecordReader::kAheadBytesDefault) : 0;
  if (query_.limit > 0 && query_.limit < INT32_MAX) {
    sort_bytes_ =
        std::min(sort_bytes_, ahead + sort_row_bytes_max_ * static_cast<std::size_t>(query_.limit));
  }
  return true;
}

Result<bool> RangeTask::Measure(ReadBudget& budget) {
  if (phase_ == Phase::kSelect) {
    // Without a limit the order does not decide which rows are returned, so Write sorts them.
    const bool ranks = ranking_ && query_.limit > 0;
    if (!query_.count_only && !TRY(ranks ? Rank(budget) : Tally(budget))) return false;
    if (ranks) {
      answer_.rows = static_cast<std::int64_t>(ranking_->size());
      answer_.more = ranking_->offered() > ranking_->size();
      bytes_ = ranking_->row_bytes();
    }
    answer_.count = std::exchange(scanned_, 0);
    BeginCount();
    phase_ = Phase::kCount;
  }
  if (phase_ == Phase::kCount) {
    if (rest_ && !rest_->Step(budget)) return false;
    if (rest_) answer_.count += rest_->count();
    std::string summary;
    AppendSummary(&summary);
    bytes_ += summary.size();
    scan_.Restart();
    phase_ = Phase::kMeasured;
  }
  return true;
}

// The keys that the scan has not passed are only counted, which need not look at most of them.
void RangeTask::BeginCount() {
  if (!query_.count_only && !scan_.stopped()) return;
  if (!query_.count_only && query_.page_bytes > 0) {
    answer_.next = scan_.next();
    return;
  }
  const std::string_view from = query_.count_only ? key_ : scan_.next();
  rest_.emplace(*store_.index_, store_.count_cache_, KeyRange::FromEtcd(from, range_end_), at_);
}

bool RangeTask::Passes(const KeyState& key) const {
  return query_.AdmitsMod(key.stamp.main()) && query_.AdmitsCreate(key.create_revision);
}

template <typename Visit>
Result<bool> RangeTask::ScanFiltered(ReadBudget& budget, Visit visit) {
  const auto needs_record = [this](const KeyState& key) {
    return !key.complete && (query_.filters_create() || NeedsExactRows()) &&
           query_.AdmitsMod(key.stamp.main());
  };
  return scan_.Step(budget, needs_record,
                    [&](const KeyState& key, std::string_view /*value*/) -> Result<bool> {
                      if (Passes(key) && !visit(key)) return false;
                      ++scanned_;
                      return true;
                    });
}

// Adds up the rows of the answer in key order, up to the limit.
Result<bool> RangeTask::Tally(ReadBudget& budget) {
  return ScanFiltered(budget, [this](const KeyState& key) {
    answer_.more = !Fits(key);
    if (answer_.more) return false;
    ++answer_.rows;
    bytes_ += MeasureRow(key);
    return true;
  });
}

bool RangeTask::Fits(const KeyState& key) {
  if (query_.limit > 0 && answer_.rows == query_.limit) return false;
  if (query_.page_bytes == 0) return true;
  page_taken_ += kPageRowOverhead + key.key().size() + key.stamp.value_bytes();
  return answer_.rows == 0 || page_taken_ <= query_.page_bytes;
}

std::size_t RangeTask::MeasureRow(const KeyState& key) {
  const std::size_t value = query_.keys_only ? 0 : key.stamp.value_bytes();
  const std::size_t bytes =
      fields::TextSize(EncodedSize(WithoutValue(key)) + (value == 0 ? 0 : fields::TextSize(value)));
  row_bytes_max_ = std::max(row_bytes_max_, bytes);
  return bytes;
}

std::size_t RangeTask::bytes_to_reserve() const {
  return bytes_ + static_cast<std::size_t>(answer_.rows) * kUnknownRowBytes;
}

Result<bool> RangeTask::Rank(ReadBudget& budget) {
  if (!ranked_) ranked_ = TRY(ScanIntoRanking(budget)) && ranking_->Sort(budget);
  return ranked_;
}

Result<bool> RangeTask::ScanIntoRanking(ReadBudget& budget) {
  // A quirk of etcd: with a target but no order, it sorts only the first limit + 1 keys.
  const bool cuts_first =
      query_.order == RangeQuery::Order::kNone && query_.limit > 0 && !query_.has_filters();
  using Target = RangeQuery::Target;
  const bool needs_counters = NeedsExactRows() || query_.filters_create() ||
                              query_.target == Target::kVersion || query_.target == Target::kCreate;
  const auto needs_record = [&](const KeyState& key) {
    if (!key.complete && needs_counters) return query_.AdmitsMod(key.stamp.main());
    return query_.target == Target::kValue && Passes(key);
  };
  const auto visit = [&](const KeyState& key, std::string_view value) -> Result<bool> {
    if (cuts_first && scanned_ > query_.limit) return false;
    ++scanned_;
    if (!Passes(key)) return true;
    ranking_->Offer({key.entry, MeasureRow(key), SortNumber(key)}, value, budget);
    TRY(CheckSize(ranking_->value_bytes()));
    return true;
  };
  return scan_.Step(budget, needs_record, visit);
}

std::int64_t RangeTask::SortNumber(const KeyState& key) const {
  switch (query_.target) {
    case RangeQuery::Target::kKey:
      return scanned_;
    case RangeQuery::Target::kMod:
      return key.stamp.main().value;
    case RangeQuery::Target::kVersion:
      return key.version;
    case RangeQuery::Target::kCreate:
      return key.create_revision.value;
    case RangeQuery::Target::kValue:
      break;
  }
  return 0;
}

Result<bool> RangeTask::PrepareRows(ReadBudget& budget) {
  CHECK(phase_ == Phase::kMeasured);
  if (ranking_ && answer_.rows > 0 && !TRY(Rank(budget))) return false;
  if (reader_ == nullptr) {
    reader_ = std::make_unique<RecordReader>(
        store_,
        RecordReader::Options{.field = query_.rows_field,
                              .value_bytes_max = query_.keys_only ? 0 : SIZE_MAX,
                              .fills_cache = !query_.keys_only && bytes_ <= kCachedAnswerBytesMax});
  }
  return true;
}

Result<bool> RangeTask::Write(ReadBudget& budget, Rope& out, std::size_t ahead_bytes,
                              WriteAllowance& allowance) {
  if (!TRY(PrepareRows(budget))) return false;
  reader_->set_ahead_bytes(ahead_bytes);
  if (!out.is_reserved()) reader_->PassCachedRecords();
  TRY(TakeBatches(budget, out));
  while (has_rows_left() || !reader_->empty()) {
    const bool was_exhausted = allowance.exhausted();
    TRY(SelectRows(budget, out, allowance));
    const bool selects_more = has_rows_left();
    // The caller gets a chance to renew the allowance before the step waits for the reader pool.
    const bool waits_for_reader = reader_->full() || (was_exhausted && !reader_->empty());
    if (selects_more && !waits_for_reader) return false;  // the budget or the allowance is spent
    if (reader_->empty()) break;
    // With a pool, a step ends when the reader is full, however fast the threads are.
    if (!TRY(reader_->Await(budget)) || (selects_more && budget.has_pool())) return false;
    TRY(TakeBatches(budget, out));
  }
  AppendSummary(&out.tail());
  phase_ = Phase::kWritten;
  return true;
}

Status RangeTask::TakeBatches(ReadBudget& budget, Rope& out) {
  while (reader_->ready() && TRY(reader_->Await(budget))) reader_->TakeInto(out);
  return {};
}

// Scanning the index again costs less than to remember the rows, of which there may be millions.
template <typename Visit>
Status RangeTask::SelectFromIndex(ReadBudget& budget, Visit take) {
  if (ranking_) {
    while (unselected_rows() > 0 && !budget.spent()) {
      const KeyEntry& entry = ranking_->entry(static_cast<std::size_t>(selected_++));
      const std::optional<KeyState> key = store_.index_->StateAt(entry, at_);
      CHECK(key.has_value());
      if (!take(*key)) break;
    }
  } else if (unselected_rows() > 0) {
    const bool ended = TRY(ScanFiltered(budget, [&](const KeyState& key) {
      if (!take(key)) scan_.Pause();
      return ++selected_ < answer_.rows;
    }));
    CHECK(!ended || unselected_rows() == 0);
  }
  return {};
}

Status RangeTask::SelectRows(ReadBudget& budget, Rope& out, WriteAllowance& allowance) {
  const auto has_room = [&] { return !reader_->full() && !allowance.exhausted(); };
  while (has_listed_rows() && has_room() && !budget.spent()) {
    const ListedRow row = deferred_ ? *std::exchange(deferred_, std::nullopt) : listed_->Pop();
    if (Afford(row, allowance)) reader_->Add(row, budget);
  }
  if (!has_listed_rows() && has_room()) {
    TRY(SelectFromIndex(budget, [&](const KeyState& key) {
      if (Afford(ListedRow::Of(key), allowance)) SelectRow(key, budget, out);
      return has_room();
    }));
  }
  reader_->Flush(budget);
  return {};
}

bool RangeTask::Afford(const ListedRow& row, WriteAllowance& allowance) {
  if (!allowance.Spend(reader_->EncodedBytesMax(row))) deferred_ = row;
  return !deferred_;
}

Result<bool> RangeTask::Detach(ReadBudget& budget) {
  if (!pin_) return true;
  if (!TRY(PrepareRows(budget))) return false;
  if (listed_ == nullptr) listed_ = std::make_unique<RowList>(unselected_rows());
  TRY(SelectFromIndex(budget, [&](const KeyState& key) {
    listed_->Push(ListedRow::Of(key));
    budget.Spend(1);
    return true;
  }));
  // A view has only the committed rows.
  if (unselected_rows() > 0 || store_.committed_revision() < at_.main) return false;
  if (has_listed_rows()) reader_->UseView(store_.NewView());
  ranking_.reset();
  pin_.reset();
  return true;
}

void RangeTask::SelectRow(const KeyState& key, ReadBudget& budget, Rope& out) {
  if (!query_.keys_only || !key.complete || !reader_->empty()) return reader_->Add(key, budget);
  budget.Spend(1);
  budget.SpendOnBytes(key.key().size());
  AppendRecord(out.tail(), query_.rows_field, WithoutValue(key));
  out.SealLongTail();
}

void RangeTask::AppendSummary(std::string* out) const {
  if (!query_.rows_only && query_.page_bytes == 0) AppendMoreAndCount(answer_, out);
}

}  // namespace quorate::server::mvcc
