// RecordReader: has the reader pool fetch, decompress and encode the records of many keys.
//
// The keys are grouped into batches, several of which are read at a time. Each batch becomes the
// bytes of a repeated protobuf field, and they are taken in the order of Add. A few records that
// are in memory are encoded on the loop, which costs less than the handover.
//
//   for (; !reader.full(); ++key) reader.Add(*key, budget);
//   reader.Flush(budget);
//   if (TRY(reader.Await(budget))) Use(reader.Take());
//
// Ownership: borrows the store. The caller pins what it adds, and calls Flush before its step ends.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "foundation/base/result.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/record.h"
#include "server/mvcc/rope.h"
#include "server/mvcc/row_list.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

class RecordReader {
 public:
  static constexpr std::size_t kAheadBytesDefault = std::size_t{1} << 20U;

  struct Options {
    std::uint32_t field = 1;
    std::size_t value_bytes_max = SIZE_MAX;  // longer values are cut
    // Limits the batches that have not been taken. The last one may exceed it.
    std::size_t ahead_bytes = kAheadBytesDefault;
    bool fills_cache = false;  // a long scan would push out the records that are in use
  };

  RecordReader(Store& store, const Options& options) : store_(store), options_(options) {}

  void set_ahead_bytes(std::size_t bytes) { options_.ahead_bytes = bytes; }
  // From now on, batches of large cached records skip the pool, and the reader of the rope
  // decompresses them. That saves two copies. REQUIRES: only TakeInto takes the batches.
  void PassCachedRecords() { passes_cached_ = options_.value_bytes_max == SIZE_MAX; }
  bool full() const;
  // The most memory that this row takes when it is encoded.
  std::size_t EncodedBytesMax(const ListedRow& row) const;
  // The same for all rows that have been added and not taken.
  std::size_t untaken_bytes() const { return ahead_bytes_; }
  void Add(const KeyState& key, ReadBudget& budget);
  void Add(const ListedRow& row, ReadBudget& budget);
  // Rows that are added from now on are read from this consistent view, and need no pin.
  void UseView(std::shared_ptr<const storage::Reader> view) { view_ = std::move(view); }
  void Flush(ReadBudget& budget);

  bool empty() const { return open_ == nullptr && started_.empty(); }
  // Whether Await would not have to wait.
  bool ready() const;
  // Returns true when the oldest batch can be taken. REQUIRES: not empty after Flush.
  Result<bool> Await(ReadBudget& budget);
  std::string Take();
  void TakeInto(Rope& out);

 private:
  struct Batch;

  void Append(const ListedRow& row, std::optional<CachedRecord> record, ReadBudget& budget);
  bool FindInMemory(Batch& batch, ReadBudget& budget);
  void Start(ReadBudget& budget);

  Store& store_;
  Options options_;
  std::shared_ptr<const storage::Reader> view_;
  std::shared_ptr<Batch> open_;
  std::vector<std::shared_ptr<Batch>> started_;  // oldest first
  std::size_t ahead_bytes_ = 0;
  bool passes_cached_ = false;
};

// The key's record without its value. Counters that the index lacks are 0, and take no bytes.
inline Record WithoutValue(const KeyState& key) {
  return {key.key(), key.create_revision, key.stamp.main(), key.version, {}, key.lease};
}

}  // namespace quorate::server::mvcc
