#include "server/mvcc/digest_job.h"

#include "foundation/base/bytes.h"
#include "foundation/base/crc32c.h"
#include "server/mvcc/record.h"
#include "server/mvcc/restore.h"

namespace quorate::server::mvcc {

TextDigest TextDigest::OfRow(std::string_view name, std::string_view value) {
  return {Crc32c(Crc32c(0, AsBytes(name)), AsBytes(value)), name.size() + value.size()};
}

void TextDigest::Append(const TextDigest& next) {
  crc = Crc32cConcat(crc, next.crc, next.bytes);
  bytes += next.bytes;
}

Status DigestJob::Work() {
  const std::shared_ptr<HistoryScan> scan = std::move(scan_);
  if (scan->cursor == nullptr) scan->cursor = scan->open(*scan->source);
  storage::Cursor& cursor = *scan->cursor;
  for (; cursor.Valid() && !budget_.spent(); cursor.Next()) {
    const auto name = DecodeRowName(cursor.key());
    const std::string_view value = cursor.value();
    Record record;
    if (!name || !Decode(value, &record)) {
      return scan->source->Report(
          DamagedStore("row " + ToHex(cursor.key()) + " cannot be decoded"));
    }
    const std::string_view key = name->id.main <= scan->keys_upto ? record.key : "";
    rows_.push_back({*name, TextDigest::OfRow(cursor.key(), value), std::string(key)});
    budget_.Charge(1, value.size());
  }
  is_last_ = !cursor.Valid();
  return cursor.status();
}

}  // namespace quorate::server::mvcc
