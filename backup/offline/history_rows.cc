#include "backup/offline/history_rows.h"

#include "foundation/base/bytes.h"
#include "server/bolt/reader.h"
#include "server/mvcc/revision_id.h"

namespace quorate::backup::offline {

Status ForEachChange(server::bolt::Reader& reader,
                     const std::function<Result<bool>(const LaterRow&)>& visit,
                     std::int64_t skip_to) {
  const server::bolt::Bucket* const bucket = reader.Find("key");
  if (bucket == nullptr) return Error{Code::kDataLoss, "the snapshot is not a database of etcd"};
  server::bolt::Cursor cursor(reader, *bucket);
  // Only Writer is known to put exactly the first key of each child into its branch.
  if (skip_to > 0 && reader.is_from_writer()) {
    const server::mvcc::RowName last(server::mvcc::RevisionId::EndOf(Revision{skip_to}), true);
    TRY(cursor.SkipToLeafOf(last.text()));
  }
  while (TRY(cursor.Next())) {
    const auto name = server::mvcc::DecodeRowName(cursor.key());
    if (!name) return Error{Code::kDataLoss, "malformed revision " + ToHex(cursor.key())};
    const LaterRow row{name->id.main.value, name->id.sub, name->tombstone, cursor.value()};
    if (!TRY(visit(row))) break;
  }
  return {};
}

Result<std::int64_t> LastRowUpTo(server::bolt::Reader& reader, std::int64_t last) {
  std::int64_t revision = 0;
  const auto visit = [&](const LaterRow& row) -> Result<bool> {
    if (row.revision <= last) revision = row.revision;
    return row.revision <= last;
  };
  TRY(ForEachChange(reader, visit, last));
  return revision;
}

}  // namespace quorate::backup::offline
