// RowDigests: the CRC and the length of every row of the history, in revision order.
//
// etcd's compaction hash is the CRC-32C of nearly all rows, one after another. The CRC of two texts
// follows from the CRC of each and the length of the second, so these digests give the same hash
// without reading a row. They take 12 bytes for each row, in blocks that cache their combined
// digest until one of their rows is removed.
//
// A row is added when it is written. The rows that the backend held at the start are added by the
// first HashKV (AddStored), or else when the first compaction needs them (ReadStored).
//
// Invariants: no block is empty; no block has both rows from before and from after the start.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/mvcc/digest_job.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/revision_id.h"
#include "server/mvcc/step_budget.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

class RowDigests {
 public:
  // Sum: the digest of the names and values of consecutive rows, computed in steps.
  struct Sum {
    RevisionId next;  // the first row that is not included yet
    Revision last;
    bool last_tombstones = true;  // false: the tombstones of revision `last` are left out
    TextDigest digest = {};
  };

  // `stored`: the backend's newest revision; all later rows are passed to Add.
  explicit RowDigests(Revision stored = {}) : stored_(stored) {}

  // REQUIRES: the row is newer than all others.
  void Add(RevisionId id, bool tombstone, std::string_view value);
  // Ignores a row that ReadStored has not reached.
  void Remove(RevisionId id);

  // Reads the next rows from before the start. Returns true when all have a digest. REQUIRES: the
  // deletions of all removed rows are committed.
  using Source = std::function<std::shared_ptr<const storage::Reader>()>;
  Result<bool> ReadStored(const Source& source, StepBudget& budget, ReadBudget& reads);
  // Takes a row from another scan, so that ReadStored need not read it. REQUIRES: that scan passes
  // every row in order, from the first; no row has been removed since it began.
  void AddStored(const DigestJob::Row& row);

  // These two need the digests of all rows. Continue returns true when the sum is complete.
  bool Continue(Sum& sum, StepBudget& budget);
  bool HasRowUpTo(Revision last) const;

  std::size_t block_count() const { return blocks_.size(); }

 private:
  struct Row {
    std::uint32_t place;  // its revision, relative to the block's key
    std::uint32_t crc;
    std::uint32_t size;  // the length times two, plus one for a tombstone
  };
  struct Block {
    std::vector<Row> rows;
    std::optional<TextDigest> digest;  // of all rows, if it has been computed since they changed
  };
  using Blocks = std::map<RevisionId, Block>;  // no row of a block is older than its key

  void AddDigest(RevisionId id, bool tombstone, const TextDigest& digest);
  void StartReading(const Source& source, RevisionId from, const StepBudget& budget,
                    const ReadBudget& reads);
  Blocks::iterator BlockOf(RevisionId id);  // end(): the row is older than all blocks
  bool SameSideOfStart(RevisionId a, RevisionId b) const;
  // Moves the rows of the next block into this one, if both are small. Returns true if it did.
  bool MergeWithNext(Blocks::iterator left);
  static void AddBlock(RevisionId base, Block& block, Sum& sum, StepBudget& budget);

  Revision stored_;
  std::optional<RevisionId> unread_ = RevisionId();  // where ReadStored continues, until it ends
  std::shared_ptr<DigestJob> reading_;
  Blocks blocks_;
};

}  // namespace quorate::server::mvcc
