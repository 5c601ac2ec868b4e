// Compaction: removes the rows that one compaction has made unreadable, and computes its hash.
//
// The work is done in steps, and reads no row: the index lists the keys that have something to
// remove, and RowDigests gives the hash. Only the first compaction after a start may have to read
// the history, to fill in the digests.
//
// With P as the previous compact revision, etcd's hash covers the rows up to P that this compaction
// keeps, followed by all rows after P up to its own revision, the removed ones too. So the newer
// rows are summed before the removal, and the older ones after it.
//
// Thread: the raft+apply loop.
// Source: etcd server/storage/mvcc/hash.go, kvstore_compaction.go (behaviour).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/mvcc/hash_task.h"
#include "server/mvcc/key_index.h"
#include "server/mvcc/row_digests.h"
#include "server/mvcc/step_budget.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

class Compaction {
 public:
  struct Parts {
    RowDigests::Source source;
    ReadBudget& reads;
    KeyIndex& index;
    RowDigests& digests;
    std::function<void(std::string_view key, RevisionId id, bool tombstone)> delete_row;
  };

  // A compaction without a hash.
  explicit Compaction(Revision at) : at_(at), phase_(Phase::kRemove) {}
  // REQUIRES: the compaction at `previous` has finished; -1: there was none.
  Compaction(Revision at, Revision previous, Revision current);

  // Returns true when the compaction is complete. REQUIRES: earlier deletions are committed.
  Result<bool> Step(const Parts& parts, StepBudget& budget);

  Revision at() const { return at_; }
  // REQUIRES: the compaction is complete.
  const std::optional<HashTask::Hash>& hash() const { return hash_; }

 private:
  enum class Phase : std::uint8_t { kReadStored, kSumOlder, kSumNewer, kRemove, kSumKept, kDone };

  // Works on the current phase, and moves to the next one if it is complete.
  Status Advance(const Parts& parts, StepBudget& budget);
  bool Remove(const Parts& parts, StepBudget& budget);

  Revision at_;
  Phase phase_;
  std::optional<HashTask::Hash> hash_;
  RowDigests::Sum older_;  // the rows up to P, before the removal
  RowDigests::Sum newer_;  // the rows after P
  RowDigests::Sum kept_;   // the rows up to P, after the removal
  // How many compactable keys of the index are still to be visited; nullopt: all.
  std::optional<std::size_t> keys_left_;
};

}  // namespace quorate::server::mvcc
