#include "server/mvcc/record_reader.h"

#include <string>

namespace quorate::server::mvcc {

Result<Record> DecodeStored(std::string_view bytes) {
  Record record;
  if (!Decode(bytes, &record)) return DamagedStore("a record cannot be decoded");
  return record;
}

Status RecordReader::Complete(Store& store, ReadBudget& budget, KeyState* key) {
  if (key->complete) return {};
  const std::string_view bytes = TRY(store.View(key->stamp.id(), &store.scratch_));
  budget.SpendOnRecord(bytes.size());
  const Record record = TRY(DecodeStored(bytes));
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
    const std::string_view record = TRY(store_.View(batch_.front(), &store_.scratch_));
    TRY(visit_(record));
  } else if (!batch_.empty()) {
    TRY(ReadBatch());
  }
  batch_.clear();
  return {};
}

Status RecordReader::ReadBatch() {
  std::vector<std::string> names;
  std::vector<RevisionId> absent;
  for (const RevisionId id : batch_) {
    if (store_.FindInMemory(id)) continue;
    names.emplace_back(RowName(id, false).text());
    absent.push_back(id);
  }
  std::vector<std::string> read;
  if (!names.empty()) TRY(store_.parts_.backend->GetMany(storage::Family::kRev, names, &read));
  std::size_t next = 0;
  for (const RevisionId id : batch_) {
    const bool was_read = next < absent.size() && absent[next] == id;
    TRY(visit_(was_read ? std::string_view(read[next++]) : *store_.FindInMemory(id)));
  }
  for (std::size_t i = 0; i < absent.size(); ++i) store_.cache_.Add(absent[i], read[i]);
  return {};
}

}  // namespace quorate::server::mvcc
