#include "server/mvcc/cached_record.h"

#include <lz4.h>

#include <cstring>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/shared_buffer.h"

namespace quorate::server::mvcc {

CachedRecord::CachedRecord(std::string_view stored, std::size_t size)
    : stored_bytes_(static_cast<std::uint32_t>(stored.size())),
      size_(static_cast<std::uint32_t>(size)) {
  std::shared_ptr<char> bytes = MakeSharedBuffer(stored.size());
  stored.copy(bytes.get(), stored.size());
  stored_ = std::move(bytes);
}

CachedRecord CachedRecord::Compress(std::string_view record, std::string& scratch) {
  const std::size_t bytes_max = record.size() - 1 - record.size() / 8;
  if (scratch.size() < record.size()) scratch.resize(record.size());
  const int size = LZ4_compress_default(
      record.data(), scratch.data(), static_cast<int>(record.size()), static_cast<int>(bytes_max));
  if (size <= 0) return Copy(record);
  return {{scratch.data(), static_cast<std::size_t>(size)}, record.size()};
}

void CachedRecord::CopyTo(char* out) const {
  if (!compressed()) {
    std::memcpy(out, stored_.get(), size_);
    return;
  }
  const int size = LZ4_decompress_safe(stored_.get(), out, static_cast<int>(stored_bytes_),
                                       static_cast<int>(size_));
  CHECK(std::cmp_equal(size, size_));
}

std::string_view CachedRecord::View(std::string& scratch) const {
  if (!compressed()) return {stored_.get(), size_};
  if (scratch.size() < size_) scratch.resize(size_);
  CopyTo(scratch.data());
  return {scratch.data(), size_};
}

}  // namespace quorate::server::mvcc
