// SegmentFetcher: downloads a chain of segments in parallel, with a cache.
//
// A day of changes has thousands of small segments, so a restore is bound by the store's latency.
// While one segment is replayed, a pool fetches the next ones. A restore may read the segments
// twice, so the first 64 MiB are cached.
//
// Ownership: borrows the store and the segments; owns the pool.
// Thread: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <future>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "backup/archive/archive_catalog.h"
#include "backup/archive/store_pool.h"

namespace quorate::backup::archive {

class SegmentFetcher {
 public:
  // pool null: nothing is fetched ahead.
  SegmentFetcher(objectstore::ObjectStore& store, const std::vector<StoredSegment>& segments,
                 std::unique_ptr<StorePool> pool)
      : store_(store), segments_(segments), pool_(std::move(pool)) {}

  // The stored bytes of segments[index]. Errors: the store's.
  Result<std::shared_ptr<const std::string>> Fetch(std::size_t index);

 private:
  void FetchAhead(std::size_t first);

  objectstore::ObjectStore& store_;
  const std::vector<StoredSegment>& segments_;
  std::unique_ptr<StorePool> pool_;
  std::map<std::size_t, std::future<Result<std::string>>> pending_;
  std::map<std::size_t, std::shared_ptr<const std::string>> kept_;
  std::uint64_t kept_bytes_ = 0;
};

}  // namespace quorate::backup::archive
