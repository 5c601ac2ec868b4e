// RecordReader: reads the records of many keys, in batches, and charges them to a budget.
//
//   RecordReader reader(store, budget, visit);
//   for (const KeyState& key : keys) TRY(reader.Add(key));
//   TRY(reader.Flush());  // visit has now seen every record, in the order of Add
//
// Ownership: borrows the store and the budget. The bytes that visit gets are valid during the call.
// Thread: the raft+apply loop; the store must not change while a reader lives.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/result.h"
#include "server/mvcc/cached_record.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/record.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

class RecordReader {
 public:
  using Visit = std::function<Status(std::string_view record)>;
  using VisitCached = std::function<void(const CachedRecord&)>;

  RecordReader(Store& store, ReadBudget& budget, Visit visit)
      : store_(store), budget_(budget), visit_(std::move(visit)) {}

  // Batches bypass the record cache unless this is called, so that a long scan does not empty it.
  void FillCache() { fills_cache_ = true; }
  // From now on large records of the cache go to this function instead, as they are stored.
  void ShareCached(VisitCached visit) { visit_cached_ = std::move(visit); }
  Status Add(const KeyState& key);
  Status Flush();

  // Makes the state complete. Reads the key's record at once if the index lacks something.
  static Status Complete(Store& store, ReadBudget& budget, KeyState* key);

 private:
  static constexpr std::size_t kBatchRecords = 64;
  // Copying a smaller record costs less than sharing it.
  static constexpr std::size_t kSharedRecordBytesMin = 1024;

  Status ReadOne(RevisionId id);
  Status ReadBatch();

  Store& store_;
  ReadBudget& budget_;
  const Visit visit_;
  VisitCached visit_cached_;
  std::vector<RevisionId> batch_;
  bool fills_cache_ = false;
};

// The key's record without its value. Counters that the index lacks are 0, and take no bytes.
inline Record WithoutValue(const KeyState& key) {
  return {key.key(), key.create_revision, key.stamp.main(), key.version, {}, key.lease};
}

}  // namespace quorate::server::mvcc
