#include "backup/offline/history_rows.h"

#include "foundation/base/bytes.h"
#include "server/bolt/reader.h"
#include "server/mvcc/revision_id.h"

namespace quorate::backup::offline {

Status ForEachChange(server::bolt::Reader& reader,
                     const std::function<Result<bool>(const LaterRow&)>& visit) {
  const server::bolt::Bucket* const bucket = reader.Find("key");
  if (bucket == nullptr) return Error{Code::kDataLoss, "the snapshot is not a database of etcd"};
  server::bolt::Cursor cursor(reader, *bucket);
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
  TRY(ForEachChange(reader, [&](const LaterRow& row) -> Result<bool> {
    if (row.revision <= last) revision = row.revision;
    return row.revision <= last;
  }));
  return revision;
}

}  // namespace quorate::backup::offline
