#include "backup/archive/segment_fetcher.h"

#include <algorithm>

#include "backup/archive/archive_object.h"

namespace quorate::backup::archive {
namespace {

constexpr std::size_t kSegmentsAheadMax = 64;
constexpr std::uint64_t kSegmentBytesAheadMax = 32ULL << 20U;
constexpr std::uint64_t kKeptSegmentBytesMax = 64ULL << 20U;

}  // namespace

Result<std::shared_ptr<const std::string>> SegmentFetcher::Fetch(std::size_t index) {
  if (const auto kept = kept_.find(index); kept != kept_.end()) return kept->second;
  FetchAhead(index + 1);
  auto pending = pending_.extract(index);
  auto fetched = pending ? pending.mapped().get() : GetSegment(store_, segments_[index].key());
  const auto object = std::make_shared<const std::string>(TRY(std::move(fetched)));
  if (kept_bytes_ + object->size() <= kKeptSegmentBytesMax) {
    kept_bytes_ += object->size();
    kept_.emplace(index, object);
  }
  return object;
}

void SegmentFetcher::FetchAhead(std::size_t first) {
  if (pool_ == nullptr) return;
  std::uint64_t bytes = 0;
  for (std::size_t i = first; i < std::min(first + kSegmentsAheadMax, segments_.size()); ++i) {
    bytes += segments_[i].bytes;
    if (bytes > kSegmentBytesAheadMax) return;
    if (kept_.contains(i) || pending_.contains(i)) continue;
    pending_.emplace(i, pool_->Submit([key = segments_[i].key()](objectstore::ObjectStore& store) {
      return GetSegment(store, key);
    }));
  }
}

}  // namespace quorate::backup::archive
