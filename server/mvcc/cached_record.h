// CachedRecord: the bytes of a record as the record cache holds them, compressed if that pays.
//
// Ownership: copies share the bytes, which never change. So a reader job can keep a record that has
//   left the cache.
// Thread: a value; copies may be used on any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace quorate::server::mvcc {

class CachedRecord {
 public:
  // Both REQUIRE a record below 2 GiB. `scratch` is working memory, which only grows.
  static CachedRecord Copy(std::string_view record) { return {record, record.size()}; }
  static CachedRecord Compress(std::string_view record, std::string& scratch);

  std::size_t size() const { return size_; }
  std::size_t stored_bytes() const { return stored_bytes_; }

  // Writes size() bytes.
  void CopyTo(char* out) const;
  // The result points into this record or into `scratch`.
  std::string_view View(std::string& scratch) const;

 private:
  CachedRecord(std::string_view stored, std::size_t size);
  bool compressed() const { return stored_bytes_ != size_; }

  std::shared_ptr<const char> stored_;
  std::uint32_t stored_bytes_;
  std::uint32_t size_;
};

}  // namespace quorate::server::mvcc
