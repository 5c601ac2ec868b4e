#include "server/mvcc/record_reader.h"

#include <string>
#include <utility>

namespace quorate::server::mvcc {

Status RecordReader::Complete(Store& store, ReadBudget& budget, KeyState* key) {
  if (key->complete) return {};
  const std::string_view bytes = TRY(store.View(key->stamp.id(), &store.scratch_));
  budget.SpendOnRecord(bytes.size());
  const Record record = TRY(store.DecodeStored(bytes));
  key->create_revision = record.create_revision;
  key->version = record.version;
  key->lease = record.lease;
  key->complete = true;
  return {};
}

Status RecordReader::Add(const KeyState& key) {
  budget_.SpendOnRecord(key.stamp.value_bytes());
  batch_.push_back(key.stamp.id());
  return batch_.size() < kBatchRecords ? Status() : Flush();
}

Status RecordReader::Flush() {
  if (batch_.size() == 1) {
    TRY(ReadOne(batch_.front()));
  } else if (!batch_.empty()) {
    TRY(ReadBatch());
  }
  batch_.clear();
  return {};
}

Status RecordReader::ReadOne(RevisionId id) {
  const CachedRecord* cached = visit_cached_ ? store_.cache_.FindStored(id) : nullptr;
  if (cached != nullptr && cached->size() >= kSharedRecordBytesMin) {
    visit_cached_(*cached);
    return {};
  }
  const std::string_view record = TRY(store_.View(id, &store_.scratch_));
  return visit_(record);
}

Status RecordReader::ReadBatch() {
  std::vector<bool> in_memory;
  std::vector<RowName> names;
  std::vector<std::string_view> keys;
  in_memory.reserve(batch_.size());
  names.reserve(batch_.size());  // the keys point into it
  keys.reserve(batch_.size());
  for (const RevisionId id : batch_) {
    const CachedRecord* cached = store_.cache_.FindStored(id);
    if (cached != nullptr && visit_cached_) cached->PrepareCopy();
    in_memory.push_back(cached != nullptr || store_.FindPending(id));
    if (!in_memory.back()) keys.push_back(names.emplace_back(id, false).text());
  }
  std::size_t next = 0;
  const auto visit_those_in_memory = [&]() -> Status {
    for (; next < batch_.size() && in_memory[next]; ++next) TRY(ReadOne(batch_[next]));
    return {};
  };
  // These go into the cache last, because they could replace a record that has yet to be visited.
  std::vector<std::pair<RevisionId, std::string>> to_cache;
  const auto visit_read = [&](std::string_view record) -> Status {
    if (fills_cache_) to_cache.emplace_back(batch_[next], record);
    ++next;
    TRY(visit_(record));
    return visit_those_in_memory();
  };
  TRY(visit_those_in_memory());
  if (!keys.empty()) TRY(store_.parts_.backend->ReadMany(storage::Family::kRev, keys, visit_read));
  for (const auto& [id, record] : to_cache) store_.cache_.Add(id, record);
  return {};
}

}  // namespace quorate::server::mvcc
