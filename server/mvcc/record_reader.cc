#include "server/mvcc/record_reader.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/fields.h"
#include "foundation/base/site.h"

namespace quorate::server::mvcc {
namespace {

constexpr std::size_t kBatchRowsMax = 128;
constexpr std::size_t kBatchBytesMax = std::size_t{256} << 10U;
constexpr std::size_t kBatchesAheadMin = 4;
constexpr std::size_t kBatchesAheadMax = 16;
constexpr std::size_t kOnLoopBytesMax = std::size_t{64} << 10U;
constexpr std::size_t kEncodedRowOverhead = 64;  // at most, beyond key and value
constexpr std::size_t kCacheLookupCost = 2;
constexpr std::size_t kPassedRowBytesMin = 1024;  // on average; each takes two pieces of a rope

}  // namespace

struct RecordReader::Batch final : Job {
  struct Row {
    RevisionId id;
    std::optional<CachedRecord> record;  // nullopt: it is read from `source`
  };

  explicit Batch(const Options& given) : options(given) {}

  Status Work() override {
    Status status = passed.empty() ? EncodeRows() : Status();
    source.reset();
    rows.clear();
    return status;
  }

  void PassRows() {
    passed.reserve(rows.size());
    for (Row& row : rows) {
      if (row.record) passed.push_back(std::move(*row.record));
    }
  }

  Status EncodeRows() {
    encoded.reserve(encoded_bytes_max);
    std::vector<RowName> names;
    std::vector<std::string_view> keys;
    names.reserve(rows.size());  // the keys point into it
    for (const Row& row : rows) {
      if (!row.record) keys.push_back(names.emplace_back(row.id, false).text());
    }
    std::string scratch;
    auto next = rows.begin();
    const auto encode_cached = [&]() -> Status {
      for (; next != rows.end(); ++next) {
        const std::optional<CachedRecord>& cached = next->record;
        if (!cached) break;
        TRY(EncodeRow(cached->View(scratch)));
      }
      return {};
    };
    TRY(encode_cached());
    if (keys.empty()) return {};
    return source->ReadMany(storage::Family::kRev, keys, [&](std::string_view bytes) -> Status {
      if (options.fills_cache) fetched.emplace_back(next->id, RecordCache::Pack(bytes, scratch));
      ++next;
      TRY(EncodeRow(bytes));
      return encode_cached();
    });
  }

  Status EncodeRow(std::string_view bytes) {
    if (options.value_bytes_max == SIZE_MAX) {
      fields::AppendText(encoded, options.field, bytes);
      return {};
    }
    Record record;
    if (!Decode(bytes, &record)) return DamagedStore("a record cannot be decoded");
    record.value = record.value.substr(0, options.value_bytes_max);
    AppendRecord(encoded, options.field, record);
    return {};
  }

  const Options options;
  std::vector<Row> rows;
  std::vector<CachedRecord> passed;  // in place of `rows` and `encoded`
  std::shared_ptr<const storage::Reader> source;
  std::size_t stored_bytes = 0;
  std::size_t encoded_bytes_max = 0;
  std::string encoded;
  std::vector<std::pair<RevisionId, CachedRecord>> fetched;  // for the cache
};

bool RecordReader::full() const {
  return open_ == nullptr &&
         (ahead_bytes_ >= options_.ahead_bytes || started_.size() >= kBatchesAheadMax);
}

std::size_t RecordReader::EncodedBytesMax(const ListedRow& row) const {
  return kEncodedRowOverhead + row.key_bytes + std::min(row.value_bytes, options_.value_bytes_max);
}

void RecordReader::Add(const KeyState& key, ReadBudget& budget) {
  if (options_.value_bytes_max > 0 || !key.complete) return Add(ListedRow::Of(key), budget);
  Append(ListedRow::Of(key), CachedRecord::Copy(Encode(WithoutValue(key))), budget);
}

void RecordReader::Add(const ListedRow& row, ReadBudget& budget) {
  std::optional<CachedRecord> record;
  if (const CachedRecord* cached = store_.cache_.FindStored(row.id);
      cached != nullptr && !QUORATE_SITE("mvcc.cache_miss")) {
    record = *cached;
  } else if (const auto pending = store_.FindPending(row.id)) {
    record = CachedRecord::Copy(*pending);
    budget.SpendOnBytes(pending->size());
  }
  Append(row, std::move(record), budget);
}

void RecordReader::Append(const ListedRow& row, std::optional<CachedRecord> record,
                          ReadBudget& budget) {
  if (open_ == nullptr) open_ = std::make_shared<Batch>(options_);
  open_->rows.push_back({row.id, std::move(record)});
  const std::size_t value = row.value_bytes;
  const std::size_t encoded = EncodedBytesMax(row);
  open_->stored_bytes += row.key_bytes + value;
  open_->encoded_bytes_max += encoded;
  ahead_bytes_ += encoded;
  budget.Spend(budget.has_pool() ? kCacheLookupCost
                                 : ReadBudget::kRecordCost + value / ReadBudget::kBytesPerUnit);
  if (open_->rows.size() == kBatchRowsMax || open_->stored_bytes >= kBatchBytesMax ||
      open_->encoded_bytes_max >= options_.ahead_bytes / kBatchesAheadMin) {
    Start(budget);
  }
}

void RecordReader::Flush(ReadBudget& budget) {
  if (open_ == nullptr) return;
  const bool is_small = started_.empty() && open_->stored_bytes <= kOnLoopBytesMax;
  if (!is_small || !budget.has_pool() || !FindInMemory(*open_, budget)) return Start(budget);
  budget.SpendOnBytes(open_->stored_bytes);
  started_.emplace_back(std::move(open_))->Run();
}

bool RecordReader::FindInMemory(Batch& batch, ReadBudget& budget) {
  for (Batch::Row& row : batch.rows) {
    if (row.record) continue;
    budget.Spend(ReadBudget::kRecordCost);
    const auto record = store_.FindInBackendMemory(row.id);
    if (!record) return false;
    row.record = CachedRecord::Copy(*record);
    if (options_.fills_cache) store_.cache_.Add(row.id, *record);
  }
  return true;
}

void RecordReader::Start(ReadBudget& budget) {
  const auto is_cached = [](const Batch::Row& row) { return row.record.has_value(); };
  if (!std::ranges::all_of(open_->rows, is_cached)) {
    open_->source = view_ != nullptr ? view_ : store_.SourceFor(budget);
  } else if (passes_cached_ && open_->stored_bytes >= open_->rows.size() * kPassedRowBytesMin) {
    open_->PassRows();
    return started_.emplace_back(std::move(open_))->Run();
  }
  const std::size_t units = open_->rows.size() * ReadBudget::kRecordCost +
                            open_->stored_bytes / ReadBudget::kBytesPerUnit;
  budget.Start(started_.emplace_back(std::move(open_)), units);
}

bool RecordReader::ready() const {
  return !started_.empty() && started_.front()->finished();
}

Result<bool> RecordReader::Await(ReadBudget& budget) {
  CHECK(!started_.empty());
  const Result<bool> finished = budget.Await(*started_.front());
  if (!finished.ok()) return store_.parts_.backend->Report(finished.error());
  return *finished;
}

std::string RecordReader::Take() {
  CHECK(ready());
  const std::shared_ptr<Batch> batch = std::move(started_.front());
  started_.erase(started_.begin());
  ahead_bytes_ -= batch->encoded_bytes_max;
  for (auto& [id, record] : batch->fetched) store_.cache_.Add(id, std::move(record));
  return std::move(batch->encoded);
}

void RecordReader::TakeInto(Rope& out) {
  CHECK(ready());
  for (CachedRecord& record : started_.front()->passed) {
    fields::AppendLength(out.tail(), options_.field, record.size());
    out.Append(std::move(record));
  }
  out.Append(Take());
}

}  // namespace quorate::server::mvcc
