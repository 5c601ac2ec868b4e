#include "server/mvcc/restore.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "server/mvcc/record.h"

namespace quorate::server::mvcc {
namespace {

using storage::Family;

Result<Revision> ReadMark(const storage::Reader& reader, std::string_view row) {
  std::string value;
  if (!TRY(reader.Get(Family::kMeta, row, &value))) return Revision{-1};
  const auto decoded = DecodeRowName(value);
  if (!decoded) return DamagedStore("row " + std::string(row));
  return decoded->id.main;
}

Status TakeCheckpoint(const storage::Reader& reader, Restored* restored) {
  const auto head = TRY(ReadCheckpointHead(reader));
  if (!head) return {};
  KeyIndex& index = *restored->index;
  TRY(LoadCheckpoint(reader, *head, restored->finished_compact_revision, &index));
  TRY(ReadDropped(reader, head->begin, [&index](RevisionId tombstone, std::string_view key) {
    index.Drop(key, tombstone);
  }));
  restored->checkpoint = head;
  restored->revision = std::max(restored->revision, head->begin);
  return {};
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
  Restored restored;
  restored.compact_revision = TRY(ReadMark(reader, storage::kScheduledCompact));
  restored.finished_compact_revision = TRY(ReadMark(reader, storage::kFinishedCompact));
  restored.index = std::make_unique<KeyIndex>();
  if (Status taken = TakeCheckpoint(reader, &restored); !taken.ok()) {
    restored.refused = taken.error().message;
    restored.index = std::make_unique<KeyIndex>();
  }
  std::string from;
  if (restored.checkpoint) from = RowName({restored.checkpoint->begin + 1, 0}, false).text();
  const auto cursor = reader.Scan(Family::kRev, from, "");
  for (; cursor->Valid(); cursor->Next())
    TRY(RestoreRow(cursor->key(), cursor->value(), &restored));
  TRY(cursor->status());
  restored.revision = std::max(restored.revision, restored.compact_revision);
  return restored;
}

}  // namespace quorate::server::mvcc
