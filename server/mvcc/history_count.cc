#include "server/mvcc/history_count.h"

#include <string>

#include "foundation/base/bytes.h"
#include "server/mvcc/restore.h"

namespace quorate::server::mvcc {

void HistoryTotals::Add(RevisionId id, bool tombstone, RevisionId previous) {
  ++rows;
  if (previous.main != Revision{}) {
    --keys;
    mod_revisions -= static_cast<std::uint64_t>(previous.main.value);
  }
  if (tombstone) return;
  ++keys;
  mod_revisions += static_cast<std::uint64_t>(id.main.value);
}

HistoryTotals CountHistory(const KeyIndex& index, Revision at) {
  HistoryTotals totals;
  index.VisitRows("", [&](const IndexRow& row) {
    RevisionId previous;
    const auto add = [&](Stamp stamp) {
      if (stamp.main() > at) return;
      totals.Add(stamp.id(), stamp.tombstone(), previous);
      previous = stamp.tombstone() ? RevisionId{} : stamp.id();
    };
    for (const Stamp stamp : row.history) add(stamp);
    add(row.latest);
    return true;
  });
  return totals;
}

Result<Revision> ReadCompactionMark(const storage::Reader& reader, std::string_view row) {
  std::string value;
  if (!TRY(reader.Get(storage::Family::kMeta, row, &value))) return Revision{-1};
  const auto decoded = DecodeRowName(value);
  if (!decoded) return reader.Report(DamagedStore("row " + std::string(row)));
  return decoded->id.main;
}

void PutHistoryCount(const HistoryCount& count, storage::Batch* batch) {
  std::string value;
  AppendBigEndian64(value, static_cast<std::uint64_t>(count.revision.value));
  AppendBigEndian64(value, static_cast<std::uint64_t>(count.compact_revision.value));
  AppendBigEndian64(value, count.totals.rows);
  AppendBigEndian64(value, count.totals.keys);
  AppendBigEndian64(value, count.totals.mod_revisions);
  batch->Put(storage::Family::kIndex, storage::kHistoryCount, value);
}

Result<std::optional<HistoryCount>> ReadHistoryCount(const storage::Reader& reader,
                                                     Revision compact_revision) {
  constexpr std::size_t kNumbers = 5;
  std::optional<HistoryCount> count;
  std::string value;
  if (!TRY(reader.Get(storage::Family::kIndex, storage::kHistoryCount, &value))) return count;
  if (value.size() < kNumbers * sizeof(std::uint64_t))
    return reader.Report(DamagedStore("malformed count of the history"));
  const auto number = [&value](std::size_t i) {
    return ReadBigEndian64(std::string_view(value).substr(i * sizeof(std::uint64_t)));
  };
  if (static_cast<std::int64_t>(number(1)) != compact_revision.value) return count;
  count = {.revision = Revision{static_cast<std::int64_t>(number(0))},
           .compact_revision = compact_revision,
           .totals = {.rows = number(2), .keys = number(3), .mod_revisions = number(4)}};
  return count;
}

}  // namespace quorate::server::mvcc
