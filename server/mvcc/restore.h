// Restore: reads a store's key index, revision and compaction state from its backend.
//
// Restore reads the newest index checkpoint and the history after it; without a usable checkpoint,
// it reads the whole history. It does not look at the leases: Store attaches the keys to them when
// it takes the result. So Restore may run beside a living store, over the backend that will replace
// that store's own.
//
// Errors: kDataLoss for a row of the history that cannot be decoded, and for a history that
//   disagrees with its count (history_count.h).
// Thread: any that may read the backend.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "server/mvcc/history_count.h"
#include "server/mvcc/index_checkpoint.h"
#include "server/mvcc/key_index.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

Error DamagedStore(std::string_view what);  // kDataLoss

struct Restored {
  std::unique_ptr<KeyIndex> index;
  Revision revision{1};
  Revision compact_revision{-1};             // as requested; -1: never
  Revision finished_compact_revision{-1};    // -1: never
  std::optional<CheckpointHead> checkpoint;  // from which the index was loaded
  std::optional<HistoryCount> count;         // as stored
  HistoryTotals totals;                      // of the index
  bool is_unconfirmed_copy = false;          // see Store
  std::string refused;                       // why an existing checkpoint was not used
  std::optional<RevisionId> last_row;        // of the history
  std::uint64_t rows = 0;                    // how many rows of the history were read
  std::uint64_t bytes = 0;                   // in those rows
};

Result<Restored> Restore(const storage::Reader& reader);

// Adds a row of the history to the index. REQUIRES: rows come in ascending order.
Status RestoreRow(std::string_view name, std::string_view value, Restored* restored);

}  // namespace quorate::server::mvcc
