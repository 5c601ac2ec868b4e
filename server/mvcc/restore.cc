#include "server/mvcc/restore.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "server/mvcc/history_cursor.h"
#include "server/mvcc/record.h"

namespace quorate::server::mvcc {
namespace {

Status TakeCheckpoint(const storage::Reader& reader, Restored* restored) {
  const auto head = TRY(ReadCheckpointHead(reader));
  if (!head) return {};
  KeyIndex& index = *restored->index;
  TRY(LoadCheckpoint(reader, *head, restored->finished_compact_revision, &index));
  TRY(ReadDropped(reader, head->begin, [&index](RevisionId tombstone, std::string_view key) {
    index.Drop(key, tombstone);
  }));
  restored->bytes += TRY(RestoreOmittedLeases(reader, &index));
  restored->checkpoint = head;
  restored->revision = std::max(restored->revision, head->begin);
  return {};
}

// Reads the history after the checkpoint, or all of it, and compares the index with the count.
Status TakeHistory(const storage::Reader& reader, Restored* restored) {
  const auto& count = restored->count;
  HistoryCursor cursor(
      reader, {.begin = restored->checkpoint ? restored->checkpoint->begin + 1 : Revision{},
               .compact_revision = restored->compact_revision,
               .count = count});
  for (; cursor.Valid(); cursor.Next()) TRY(RestoreRow(cursor.key(), cursor.value(), restored));
  TRY(cursor.status());
  restored->revision = std::max(restored->revision, restored->compact_revision);
  restored->totals = CountHistory(*restored->index, restored->revision);
  if (!count) return {};
  const HistoryTotals found = count->revision == restored->revision
                                  ? restored->totals
                                  : CountHistory(*restored->index, count->revision);
  if (found.keys == count->totals.keys && found.mod_revisions == count->totals.mod_revisions)
    return {};
  return DamagedStore("the " + std::to_string(found.keys) + " keys found at revision " +
                      std::to_string(count->revision.value) + " are not the " +
                      std::to_string(count->totals.keys) + " that the key index counted");
}

// A checkpoint can know revisions that the history has lost. The next write would reuse them.
Status CheckIndexIsNotAhead(const Restored& restored) {
  for (auto key = restored.index->Seek(""); key.Valid(); key.Next()) {
    if (key.entry().latest.main() <= restored.revision) continue;
    return DamagedStore("the history ends at revision " + std::to_string(restored.revision.value) +
                        ", but the key index has a later one");
  }
  return {};
}

// A state with an empty index.
Result<Restored> ReadMarks(const storage::Reader& reader) {
  Restored restored;
  restored.compact_revision = TRY(ReadCompactionMark(reader, storage::kScheduledCompact));
  restored.finished_compact_revision = TRY(ReadCompactionMark(reader, storage::kFinishedCompact));
  restored.count = TRY(ReadHistoryCount(reader, restored.compact_revision));
  std::string empty;
  restored.is_unconfirmed_copy =
      TRY(reader.Get(storage::Family::kIndex, storage::kUnconfirmedCopy, &empty));
  restored.index = std::make_unique<KeyIndex>();
  return restored;
}

}  // namespace

Status RestoreRow(std::string_view name, std::string_view value, Restored* restored) {
  const auto row = DecodeRowName(name);
  Record record;
  if (!row || !Decode(value, &record)) return DamagedStore("row " + ToHex(name));
  // Row names are unique, but a put and a tombstone at one revision have different names.
  if (std::exchange(restored->last_row, row->id) == row->id) {
    return DamagedStore("second row of a revision, " + ToHex(name));
  }
  restored->revision = std::max(restored->revision, row->id.main);
  ++restored->rows;
  restored->bytes += value.size();
  KeyIndex& index = *restored->index;
  if (restored->checkpoint && index.Knows(record.key, row->id)) return {};
  if (row->tombstone) {
    index.RestoreTombstone(record.key, row->id);
  } else {
    index.Restore(record.key, {row->id, record.create_revision, record.version}, record.lease,
                  record.value.size());
  }
  // This row may be newer than the checkpoint's revisions of the key, and at or below the compacted
  // revision. Then the compaction has removed those revisions.
  if (restored->checkpoint && row->id.main <= restored->finished_compact_revision) {
    index.Compact(record.key, restored->finished_compact_revision, [](RevisionId, bool) {});
  }
  return {};
}

Error DamagedStore(std::string_view what) {
  return {Code::kDataLoss, "revision store: " + std::string(what)};
}

Result<Restored> Restore(const storage::Reader& reader) {
  Restored restored = TRY(ReadMarks(reader));
  Status taken = TakeCheckpoint(reader, &restored);
  if (taken.ok() && restored.checkpoint) taken = TakeHistory(reader, &restored);
  if (!taken.ok()) {
    restored = TRY(ReadMarks(reader));
    restored.refused = taken.error().message;
  }
  if (!restored.checkpoint) TRY(TakeHistory(reader, &restored));
  if (restored.checkpoint) TRY(CheckIndexIsNotAhead(restored));
  return restored;
}

}  // namespace quorate::server::mvcc
