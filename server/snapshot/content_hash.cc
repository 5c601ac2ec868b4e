#include "server/snapshot/content_hash.h"

#include "foundation/base/bytes.h"
#include "foundation/base/crc32c.h"
#include "server/mvcc/history_cursor.h"
#include "server/snapshot/buckets.h"

namespace quorate::server::snapshot {
namespace {

bool MayDiffer(storage::Family family, std::string_view key) {
  return family == storage::Family::kMeta &&
         (key == storage::kConsistentIndex || key == storage::kTerm ||
          key == storage::kStorageVersion);
}

}  // namespace

Result<bool> ContentHash::Step(std::size_t rows_max, std::size_t bytes_max) {
  std::size_t bytes = 0;
  while (bucket_ < kBuckets.size()) {
    const BucketRows& rows = kBuckets[bucket_];
    if (cursor_ == nullptr) {
      hash_ = Crc32c(hash_, AsBytes(rows.bucket));
      cursor_ = TRY(mvcc::ScanChecked(*view_, rows.family, rows.begin, rows.end));
    }
    for (; cursor_->Valid(); cursor_->Next()) {
      if (rows_max == 0 || bytes >= bytes_max) return false;
      --rows_max;
      bytes += cursor_->value().size();
      if (MayDiffer(rows.family, cursor_->key())) continue;
      const std::string_view key = cursor_->key().substr(rows.prefix.size());
      hash_ = Crc32c(Crc32c(hash_, AsBytes(key)), AsBytes(cursor_->value()));
    }
    TRY(cursor_->status());
    cursor_ = nullptr;
    ++bucket_;
  }
  return true;
}

}  // namespace quorate::server::snapshot
