// HistoryCount: what the key index knew about the history at one revision, stored with the data.
//
// It is the evidence for scans that have no index at hand: those of a start, a snapshot and
// received files. Later writes do not invalidate it, because it counts only rows up to its
// revision. A later compaction does, and then the count is ignored. So a release that does not know
// it may run on the database in between.
//
// Thread: any that may use the reader or the index.
// Source: FORMAT.md.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/mvcc/key_index.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

struct HistoryTotals {
  std::uint64_t rows = 0;
  std::uint64_t keys = 0;           // that exist
  std::uint64_t mod_revisions = 0;  // of those keys, summed modulo 2^64

  // previous: the record that the change replaces; main 0: none.
  void Add(RevisionId id, bool tombstone, RevisionId previous);
  bool operator==(const HistoryTotals&) const = default;
};

struct HistoryCount {
  Revision revision;
  Revision compact_revision;
  // `rows` is a minimum: a compaction may be removing rows, and etcd's files can have rows that a
  // finished compaction has left behind.
  HistoryTotals totals;

  bool operator==(const HistoryCount&) const = default;
};

// Walks the whole index. REQUIRES: `at` is not compacted.
HistoryTotals CountHistory(const KeyIndex& index, Revision at);

// The revision in a row such as kScheduledCompact; -1 if there is no such row.
Result<Revision> ReadCompactionMark(const storage::Reader& reader, std::string_view row);

void PutHistoryCount(const HistoryCount& count, storage::Batch* batch);
// nullopt: there is none for this compact revision.
Result<std::optional<HistoryCount>> ReadHistoryCount(const storage::Reader& reader,
                                                     Revision compact_revision);

}  // namespace quorate::server::mvcc
