// ContentHash: the hash over all rows of a snapshot, as etcd's Maintenance/Hash computes it.
//
// It does not depend on the layout of the rows in a file, so members with the same content have the
// same hash, including upstream etcd members. Rows that differ between equal members are left out:
// the log position and the storage version.
//
// Ownership: holds the view until it is destroyed.
// Thread: one; a view may be read on any.
// Source: etcd server/storage/backend/backend.go (Hash), server/storage/schema/bucket.go
// (DefaultIgnores).
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "foundation/base/result.h"
#include "server/storage/backend.h"

namespace quorate::server::snapshot {

class ContentHash {
 public:
  explicit ContentHash(std::shared_ptr<const storage::Reader> view) : view_(std::move(view)) {}

  // Hashes up to rows_max rows, and ends after the row that reaches bytes_max. Returns true when
  // the hash is complete.
  Result<bool> Step(std::size_t rows_max, std::size_t bytes_max = SIZE_MAX);
  std::uint32_t hash() const { return hash_; }

 private:
  const std::shared_ptr<const storage::Reader> view_;
  std::size_t bucket_ = 0;                   // index into kBuckets
  std::unique_ptr<storage::Cursor> cursor_;  // null: the bucket has not begun
  std::uint32_t hash_ = 0;
};

}  // namespace quorate::server::snapshot
