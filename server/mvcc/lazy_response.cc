#include "server/mvcc/lazy_response.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::mvcc {

LazyResponse::LazyResponse(std::string rest, LazyRecords records)
    : rest_(std::move(rest)), records_(std::move(records)), size_(rest_.size()) {
  for (const LazyRecord& lazy : records_) size_ += lazy.record.size();
}

void LazyResponse::Read(std::span<char> out) {
  while (!out.empty()) out = out.subspan(ReadSome(out));
}

std::size_t LazyResponse::ReadSome(std::span<char> out) {
  if (unread_.empty()) {
    const std::size_t end = records_.empty() ? rest_.size() : records_.front().offset;
    if (offset_ < end) {
      const std::size_t count =
          rest_.copy(out.data(), std::min(out.size(), end - offset_), offset_);
      offset_ += count;
      return count;
    }
    CHECK(!records_.empty());
    const CachedRecord record = std::move(records_.front().record);
    records_.pop_front();
    if (record.size() <= out.size()) {
      record.CopyTo(out.data());
      return record.size();
    }
    if (scratch_.size() < record.size()) scratch_.resize(record.size());
    record.CopyTo(scratch_.data());
    unread_ = {scratch_.data(), record.size()};
  }
  const std::size_t count = unread_.copy(out.data(), out.size());
  unread_.remove_prefix(count);
  return count;
}

}  // namespace quorate::server::mvcc
