#include "server/mvcc/range_task.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "foundation/base/check.h"
#include "foundation/base/fields.h"
#include "server/mvcc/record_reader.h"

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
      // Inside a transaction, the keys that it has yet to change are those of the revision before.
      pin_(store.Pin(at.ends_revision() ? at.main : Revision{at.main.value - 1})),
      scan_(*store.index_, KeyRange::FromEtcd(key_, range_end_), at) {
  query_.key = key_;
  query_.range_end = range_end_;
  answer_.revision = view.revision();
  if (query_.count_only || range_end_.empty() || !NeedsSorting(query_)) return;
  ranking_.emplace(query_.order == RangeQuery::Order::kDescend,
                   query_.limit > 0 ? static_cast<std::size_t>(query_.limit) : SIZE_MAX);
}

Result<bool> RangeTask::Step(ReadBudget& budget) {
  if (!TRY(Measure(budget))) return false;
  TRY(CheckSize(bytes_));
  answer_.body.reserve(bytes_to_reserve());
  const bool done = TRY(Write(budget, &answer_.body));
  TRY(CheckSize(answer_.body.size()));
  return done;
}

RangeAnswer RangeTask::Take() {
  CHECK(phase_ == Phase::kWritten);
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
  const auto add = [&](const KeyState& key) -> Result<bool> {
    const std::size_t bytes =
        kSortedRowBytes + (by_value ? kSortedRowBytes + key.stamp.value_bytes() : 0);
    sort_bytes_ += bytes;
    sort_row_bytes_max_ = std::max(sort_row_bytes_max_, bytes);
    return true;
  };
  if (!TRY(scan_.Step(budget, add))) return false;
  scan_.Restart();
  if (query_.limit > 0 && query_.limit < INT32_MAX) {
    sort_bytes_ =
        std::min(sort_bytes_, sort_row_bytes_max_ * static_cast<std::size_t>(query_.limit));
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

Result<bool> RangeTask::Passes(KeyState& key, ReadBudget& budget) {
  if (!query_.AdmitsMod(key.stamp.main())) return false;
  if (!query_.filters_create()) return true;
  TRY(RecordReader::Complete(store_, budget, &key));
  return query_.AdmitsCreate(key.create_revision);
}

// Adds up the rows of the answer in key order, up to the limit.
Result<bool> RangeTask::Tally(ReadBudget& budget) {
  return scan_.Step(budget, [&](KeyState& key) -> Result<bool> {
    if (TRY(Passes(key, budget))) {
      answer_.more = !Fits(key);
      if (answer_.more) return false;
      ++answer_.rows;
      bytes_ += MeasureRow(key);
    }
    ++scanned_;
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
  exact_ = exact_ && key.complete;
  const std::size_t value = query_.keys_only ? 0 : key.stamp.value_bytes();
  return fields::TextSize(EncodedSize(WithoutValue(key)) +
                          (value == 0 ? 0 : fields::TextSize(value)));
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
  std::vector<Ranking::Row> unread;  // rows that wait for their values
  std::size_t next = 0;
  RecordReader reader(store_, budget, [&](std::string_view bytes) -> Status {
    const Record record = TRY(store_.DecodeStored(bytes));
    ranking_->Offer(unread[next++], record.value, budget);
    return CheckSize(ranking_->value_bytes());
  });
  const auto visit = [&](KeyState& key) -> Result<bool> {
    if (cuts_first && scanned_ > query_.limit) return false;
    ++scanned_;
    if (!TRY(Passes(key, budget))) return true;
    const std::int64_t number = TRY(SortNumber(key, budget));
    const Ranking::Row row{key.entry, MeasureRow(key), number};
    if (query_.target == RangeQuery::Target::kValue) {
      unread.push_back(row);
      TRY(reader.Add(key));
    } else {
      ranking_->Offer(row, {}, budget);
    }
    return true;
  };
  const bool ended = TRY(scan_.Step(budget, visit));
  TRY(reader.Flush());
  return ended;
}

Result<std::int64_t> RangeTask::SortNumber(KeyState& key, ReadBudget& budget) {
  switch (query_.target) {
    case RangeQuery::Target::kKey:
      return scanned_;
    case RangeQuery::Target::kMod:
      return key.stamp.main().value;
    case RangeQuery::Target::kVersion:
      TRY(RecordReader::Complete(store_, budget, &key));
      return key.version;
    case RangeQuery::Target::kCreate:
      TRY(RecordReader::Complete(store_, budget, &key));
      return key.create_revision.value;
    case RangeQuery::Target::kValue:
      break;
  }
  return std::int64_t{0};
}

Result<bool> RangeTask::Write(ReadBudget& budget, std::string* out, LazyRecords* lazy) {
  CHECK(phase_ == Phase::kMeasured);
  if (written_ < answer_.rows) {
    if (ranking_ && !TRY(Rank(budget))) return false;
    RecordReader reader(store_, budget, [this, out](std::string_view record) {
      fields::AppendText(*out, query_.rows_field, record);
      return Status();
    });
    if (bytes_ <= kCachedAnswerBytesMax) {
      reader.FillCache();
    } else if (lazy != nullptr) {
      reader.ShareCached([this, out, lazy](const CachedRecord& record) {
        fields::AppendLength(*out, query_.rows_field, record.size());
        lazy->push_back({out->size(), record});
      });
    }
    const bool ended = TRY(WriteRows(budget, reader, out));
    TRY(reader.Flush());
    if (!ended && written_ < answer_.rows) return false;
  }
  CHECK(written_ == answer_.rows);
  AppendSummary(out);
  phase_ = Phase::kWritten;
  return true;
}

// Scanning the index again costs less than to remember the rows, of which there may be millions.
Result<bool> RangeTask::WriteRows(ReadBudget& budget, RecordReader& reader, std::string* out) {
  if (!ranking_) {
    return scan_.Step(budget, [&](KeyState& key) -> Result<bool> {
      if (TRY(Passes(key, budget))) TRY(WriteRow(key, budget, reader, out));
      return written_ < answer_.rows;
    });
  }
  while (written_ < answer_.rows) {
    if (budget.spent()) return false;
    const KeyEntry& entry = ranking_->entry(static_cast<std::size_t>(written_));
    std::optional<KeyState> key = store_.index_->StateAt(entry, at_);
    CHECK(key.has_value());
    TRY(WriteRow(*key, budget, reader, out));
  }
  return true;
}

Status RangeTask::WriteRow(KeyState& key, ReadBudget& budget, RecordReader& reader,
                           std::string* out) {
  ++written_;
  if (!query_.keys_only) return reader.Add(key);
  TRY(RecordReader::Complete(store_, budget, &key));
  budget.Spend(1);
  budget.SpendOnBytes(key.key().size());
  AppendRecord(*out, query_.rows_field, WithoutValue(key));
  return {};
}

void RangeTask::AppendSummary(std::string* out) const {
  if (!query_.rows_only && query_.page_bytes == 0) AppendMoreAndCount(answer_, out);
}

}  // namespace quorate::server::mvcc
